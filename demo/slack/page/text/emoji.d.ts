// Types of emoji.js, for the server.
export const EMOJI: Readonly<Record<string, string>>;
export const QUICK_REACTIONS: readonly string[];
export const SHORTCODE: RegExp;

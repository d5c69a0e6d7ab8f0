// Converts emoji to `:name:`, as Slack sends them to apps.
// Source: docs.slack.dev/messaging/formatting-message-text.
import { EMOJI } from "./page/text/emoji.js";
import { isObj } from "./read.ts";

const bare = (glyph: string): string => glyph.replaceAll("\uFE0F", "");

/** Of two names for one emoji, the first counts. */
const names = new Map(
  Object.entries(EMOJI)
    .toReversed()
    .map(([name, glyph]) => [bare(glyph), name]),
);
const known = new RegExp(
  [...names.keys()].map((glyph) => [...glyph].map((char) => `[${char}]\uFE0F?`).join("")).join("|"),
  "gu",
);

/** Only the emoji that the page can draw. */
export function withShortcodes(text: string): string {
  return text.replace(known, (glyph) => `:${names.get(bare(glyph))}:`);
}

/** Rewrites text objects. Rich text stays as it was sent. */
export function blocksWithShortcodes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(blocksWithShortcodes);
  if (!isObj(value)) return value;
  if ((value.type === "plain_text" || value.type === "mrkdwn") && typeof value.text === "string")
    return { ...value, text: withShortcodes(value.text) };
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, blocksWithShortcodes(inner)]));
}

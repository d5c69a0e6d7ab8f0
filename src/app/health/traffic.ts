// Whether Slack's requests still arrive in HTTP mode: each post of the bot's own comes back to it as an event.

export interface Traffic {
  /** When the bot last posted; null before the first time. Times are in ms. */
  readonly postedAt: number | null;
  /** When Slack last sent anything, or the bot started. */
  readonly heardAt: number;
  /** When the bot first posted something for which nothing came; null while all is well. */
  readonly unheardSince: number | null;
}

/** Slack sends an event within seconds, and again after a minute where it was not taken (docs.slack.dev/apis/events-api). */
const comesWithinMs = 120_000;
/** The event of a post may be there before the answer to it. */
const soonerMs = 10_000;

export const silent = (now: number): Traffic => ({ postedAt: null, heardAt: now, unheardSince: null });

export function posted({ heardAt, unheardSince }: Traffic, now: number): Traffic {
  const isAnswered = now >= heardAt && now - heardAt <= soonerMs;
  return { heardAt, postedAt: now, unheardSince: unheardSince ?? (isAnswered ? null : now) };
}

export function heard({ postedAt }: Traffic, now: number): Traffic {
  return { postedAt, heardAt: now, unheardSince: null };
}

/** Something should have come, and did not. */
export function isUnheard({ unheardSince }: Traffic, now: number): boolean {
  return unheardSince !== null && now - unheardSince > comesWithinMs;
}

// Detects whether Slack's requests still arrive in HTTP mode: each post of the bot should come back as an event.

export interface Traffic {
  /** When the bot last posted; null before the first time. Times are in ms. */
  readonly postedAt: number | null;
  /** When Slack last sent anything, or the bot started. */
  readonly heardAt: number;
  /** The time of the first post after which Slack sent nothing; null if there is none. */
  readonly unheardSince: number | null;
}

/** Slack sends an event within seconds, and retries after a minute (docs.slack.dev/apis/events-api). */
const eventTimeoutMs = 120_000;
/** The event for a post may arrive before the response to that post. */
const earlyEventMs = 10_000;

export const initialTraffic = (now: number): Traffic => ({ postedAt: null, heardAt: now, unheardSince: null });

export function trafficAfterPost({ heardAt, unheardSince }: Traffic, now: number): Traffic {
  const isAnswered = now >= heardAt && now - heardAt <= earlyEventMs;
  return { heardAt, postedAt: now, unheardSince: unheardSince ?? (isAnswered ? null : now) };
}

export function trafficAfterInbound({ postedAt }: Traffic, now: number): Traffic {
  return { postedAt, heardAt: now, unheardSince: null };
}

/** Whether an expected event from Slack is overdue. */
export function isEventOverdue({ unheardSince }: Traffic, now: number): boolean {
  return unheardSince !== null && now - unheardSince > eventTimeoutMs;
}

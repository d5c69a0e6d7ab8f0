// Says how long the rows of one queue wait for what follows them, which saves calls to Slack.
import type { OutboxRow } from "../../../core/records/outbox.ts";

/** The most audit lines in one message. */
export const maxGathered = 30;
/** Any audit line waits this long for related ones. */
const gatherMs = 500;
/** Routine lines wait until none has followed for this long, but not for longer than `maxRoutineLinesMs` in all. */
const routineLinesMs = 5_000;
const maxRoutineLinesMs = 30_000;
const routineUpdateMs = 1_000;

export interface HoldContext {
  /** Whether routine messages wait. */
  readonly joins: boolean;
  /** When this process last sent the message with this key; null if it has not. */
  readonly lastSentAt: (key: string) => number | null;
}

/** Returns when a queue (oldest row first) may be sent. A row that is not routine ends the hold for all of them. */
export function sendableAt(queue: readonly OutboxRow[], { joins, lastSentAt }: HoldContext): number {
  const [first] = queue;
  if (first === undefined) return 0;
  const isHeld = joins && queue.every(({ routine }) => routine === true);
  // No line can join the edit of a posted one.
  const isEdit = first.living && lastSentAt(first.key) !== null;
  if (first.lane === "audit" && !isEdit && queue.length < maxGathered) {
    if (!isHeld) return first.createdAt + gatherMs;
    const last = queue.at(-1) ?? first;
    return Math.min(last.createdAt + routineLinesMs, first.createdAt + maxRoutineLinesMs);
  }
  // A first post is never held. A row keeps the age of the version that it replaced, even if that one was sent.
  const sentAt = isHeld && first.living ? lastSentAt(first.key) : null;
  if (sentAt === null) return first.createdAt;
  return Math.max(Math.max(first.createdAt, sentAt) + routineUpdateMs, sentAt + (first.intervalMs ?? 0));
}

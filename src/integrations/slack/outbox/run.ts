// Runs the outbox loop: polls for due rows on a timer or a nudge, and hands them to the sender.

import { within } from "../../../core/async/within.ts";
import type { SlackSession } from "../connect.ts";
import { makePace, type Pace } from "./pace.ts";
import { makeSender, type OutboxStore, type SenderLease } from "./sender.ts";

export interface Outbox {
  /** Polls at once instead of at the next interval. Call it after a transaction that added rows. */
  nudge(): void;
  /** Count of waiting rows and the age of the oldest in ms; for `status` of the bot, metrics and doctor. */
  backlog(): Promise<{ readonly count: number; readonly oldestMs: number }>;
  /** Sends nothing more after what is under way; waits for that some seconds. Safe to call twice. */
  stop(): Promise<void>;
}

const pollMs = 250;
/** The longest delay of a message while people are waiting for answers to their forms. */
const yieldsMs = 250;

/** Without a given reason, `abort` would create an Error each time. */
const isNudge = "nudged";

export function startOutbox(
  slackSession: SlackSession,
  store: OutboxStore,
  lease: SenderLease,
  pace: Pace = makePace(),
): Outbox {
  const { clock, log, peopleFirst } = slackSession;
  const stopping = new AbortController();
  const sender = makeSender(slackSession, store, lease, pace);
  const underWay = new Set<Promise<void>>();
  let nudged = new AbortController();

  // On a store error, the rows stay in the outbox.
  const onStoreError = (error: unknown): void =>
    log.error("the outbox could not be read or marked", { error: error instanceof Error ? error : null });

  function track(sending: Promise<boolean>): void {
    const followed = sending
      .then((sent) => {
        if (sent) nudged.abort(isNudge);
      }, onStoreError)
      .finally(() => underWay.delete(followed));
    underWay.add(followed);
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      await peopleFirst.turn(yieldsMs, stopping.signal);
      // Rows that are added during the read cause another poll right after it.
      nudged = new AbortController();
      try {
        if (lease.heldSince() !== null) for (const sending of await sender.begin()) track(sending);
      } catch (error) {
        onStoreError(error);
      }
      await clock.wait(pollMs, AbortSignal.any([stopping.signal, nudged.signal]));
    }
    await Promise.all(underWay);
  }

  const running = run();
  return {
    nudge: () => nudged.abort(isNudge),
    backlog: async () => {
      const { count, oldestCreatedAt } = await store.backlog();
      return { count, oldestMs: oldestCreatedAt === null ? 0 : Math.max(0, clock.now() - oldestCreatedAt) };
    },
    stop: async () => {
      stopping.abort();
      await within(clock, 10_000, running, () => undefined);
    },
  };
}

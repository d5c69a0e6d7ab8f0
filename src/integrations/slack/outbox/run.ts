// Runs the outbox loop: starts a round of the sender when it is told of a message that can't wait, and on a timer.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { OutboxMessage } from "../../../core/records/outbox.ts";
import type { SlackSession } from "../connect.ts";
import { makeSender, type OutboxStore, type SenderLease, type SenderOptions } from "./sender.ts";

export interface Outbox {
  /** Call it with the messages that a committed transaction put. */
  told(messages: readonly OutboxMessage[]): void;
  /** Call it when the store has lost data, so that all rows are read again. */
  forget(): void;
  /** Count of waiting rows and the age of the oldest in ms; for `status` of the bot, metrics and doctor. */
  backlog(): Promise<{ readonly count: number; readonly oldestMs: number }>;
  /** Stops sending, and waits a few seconds for calls in progress. Safe to call twice. */
  stop(): Promise<void>;
}

interface OutboxOptions extends SenderOptions {
  /** No other process puts messages, so the store is asked only for those that the outbox is told of. */
  readonly isAlone?: boolean;
}

const pollMs = 250;
/** The longest delay of a message while people are waiting for answers to their forms. */
const maxYieldMs = 250;

/** Without a given reason, `abort` would create an Error each time. */
const wakeUpReason = "nudged";

export function startOutbox(
  slackSession: SlackSession,
  store: OutboxStore,
  lease: SenderLease,
  options: OutboxOptions = {},
): Outbox {
  const { clock, log, peopleFirst } = slackSession;
  const stopping = new AbortController();
  const sender = makeSender(slackSession, store, lease, options);
  const pendingSends = new Set<Promise<void>>();
  let wakeUp = new AbortController();
  let urgency: "none" | "can-wait" | "urgent" = "none";
  let polledAt = clock.now();

  // On a store error, the rows stay in the outbox.
  const onStoreError = (error: unknown): void =>
    log.error("the outbox could not be read or marked", { error: error instanceof Error ? error : null });

  function track(sending: Promise<boolean>): void {
    const tracked = sending
      .then((sent) => {
        if (sent) wakeUp.abort(wakeUpReason);
      }, onStoreError)
      .finally(() => pendingSends.delete(tracked));
    pendingSends.add(tracked);
  }

  /** Whether this round reads the new rows. Rows that can wait are read once per interval. */
  function shouldReadNew(hasWaited: boolean): boolean {
    const isPoll = hasWaited || Math.abs(clock.now() - polledAt) >= pollMs;
    if (!isPoll && urgency !== "urgent") return false;
    const hasNews = urgency !== "none" || options.isAlone !== true;
    [urgency, polledAt] = ["none", clock.now()];
    return hasNews;
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      await peopleFirst.turn(maxYieldMs, stopping.signal);
      const hasNews = shouldReadNew(!wakeUp.signal.aborted);
      // Rows that are added during the read cause another round right after it.
      wakeUp = new AbortController();
      try {
        if (lease.heldSince() === null) sender.forget();
        else for (const sending of await sender.begin(hasNews)) track(sending);
      } catch (error) {
        onStoreError(error);
      }
      const sincePoll = clock.now() - polledAt;
      const leftMs = sincePoll > 0 && sincePoll < pollMs ? pollMs - sincePoll : pollMs;
      if (!stopping.signal.aborted) await clock.wait(leftMs, wakeUp.signal);
    }
    await Promise.all(pendingSends);
  }

  const running = run();
  return {
    told: (messages) => {
      // Audit lines wait for longer than one interval anyway.
      if (messages.some(({ routine, lane }) => routine !== true && lane !== "audit")) urgency = "urgent";
      else if (messages.length > 0 && urgency === "none") urgency = "can-wait";
      if (urgency === "urgent") wakeUp.abort(wakeUpReason);
    },
    forget: sender.forget,
    backlog: async () => {
      const { count, oldestCreatedAt } = await store.backlog();
      return { count, oldestMs: oldestCreatedAt === null ? 0 : Math.max(0, clock.now() - oldestCreatedAt) };
    },
    stop: async () => {
      stopping.abort();
      wakeUp.abort(wakeUpReason);
      await withTimeout(clock, 10_000, running, () => undefined);
    },
  };
}

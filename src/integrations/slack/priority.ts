// Gives form submissions priority: outbox messages wait briefly while a person is waiting for an answer.
// One approval causes many messages, and they share the event loop with the answers. Running changes are never held
// back.
import type { Clock } from "../../core/ports/clock.ts";

export interface ReplyPriority {
  /** Marks work that a person is waiting for. The caller still handles its failure. */
  during(work: Promise<unknown>): void;
  /** Resolves when nobody is waiting, after `ms` at the latest, or when `stop` aborts. */
  turn(ms: number, stop: AbortSignal): Promise<void>;
}

/** Simultaneous clicks arrive one after another. Polling keeps the outbox out of the short gaps between them. */
const pollMs = 25;

export function makeReplyPriority(clock: Clock): ReplyPriority {
  let waiting = 0;
  const onSettled = (): void => {
    waiting -= 1;
  };
  return {
    during: (work) => {
      waiting += 1;
      work.then(onSettled, onSettled);
    },
    turn: async (ms, stop) => {
      for (let left = ms; waiting > 0 && left > 0 && !stop.aborted; left -= pollMs) await clock.wait(pollMs, stop);
    },
  };
}

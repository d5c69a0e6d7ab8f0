// A clock whose waits do not end while it is held, to show that something happens without waiting for a timer.
import { once } from "node:events";
import type { Clock } from "../../src/core/ports/clock.ts";

export interface HeldClock extends Clock {
  /** Holds every wait until `happens` has settled. If that needs one of them, it never does. */
  holdDuring<T>(happens: () => Promise<T>): Promise<T>;
}

export function heldClock(clock: Clock): HeldClock {
  let hold: AbortController | null = null;
  return {
    now: () => clock.now(),
    async wait(ms, signal) {
      await clock.wait(ms, signal);
      if (hold === null || ms <= 0) return;
      const over = AbortSignal.any([hold.signal, ...(signal === undefined ? [] : [signal])]);
      if (!over.aborted) await once(over, "abort");
    },
    async holdDuring(happens) {
      hold = new AbortController();
      try {
        return await happens();
      } finally {
        hold.abort();
        hold = null;
      }
    },
  };
}

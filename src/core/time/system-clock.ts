// Implements the clock ports on the system's clocks, which no other file reads.
import { uptime } from "node:os";
import type { Clock, MachineClock } from "../ports/clock.ts";

export const systemClock: Clock = {
  now: () => Date.now(),
  wait: (ms, signal) =>
    new Promise((resolve) => {
      if (signal?.aborted === true) return resolve();
      const done = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const timer = setTimeout(done, Math.min(ms, 2_147_483_647));
      signal?.addEventListener("abort", done, { once: true });
    }),
};

/** Adds the clocks that can't be set. They measure elapsed time, also between two readings of the database's clock. */
export const localClock: MachineClock = {
  ...systemClock,
  monotonic: () => performance.now(),
  uptime: () => uptime() * 1_000,
};

// A clock that follows the system's until its first step, and stands still between steps from then on.
import type { Clock } from "../../src/core/ports/clock.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";

export interface SteppedClock extends Clock {
  /** Moves it on, and ends the waits that are over by then. */
  step(ms: number): void;
}

/** Shorter waits only let other work run first, and end without a step. */
const briefMs = 100;

export function steppedClock(): SteppedClock {
  let stillAt: number | null = null;
  const waits = new Map<() => void, number>();
  const now = (): number => stillAt ?? systemClock.now();
  return {
    now,
    wait(ms, signal) {
      if (stillAt === null || ms < briefMs || signal?.aborted === true) return systemClock.wait(ms, signal);
      return new Promise((resolve) => {
        const end = (): void => {
          waits.delete(end);
          signal?.removeEventListener("abort", end);
          resolve();
        };
        waits.set(end, now() + ms);
        signal?.addEventListener("abort", end);
      });
    },
    step(ms) {
      stillAt = now() + ms;
      for (const [end, dueAt] of waits) if (dueAt <= stillAt) end();
    },
  };
}

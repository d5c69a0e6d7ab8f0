// One run of the bot. Once it is dead, none of its timers, calls and statements ever returns.

import type { Clock } from "../../../src/core/ports/clock.ts";
import type { EventClock } from "../clock.ts";

/** The work of all runs. */
export interface Meter {
  calls: number;
  queries: number;
  statements: number;
  /** Wraps the work of the cluster and of Prometheus, so that a benchmark can leave it out. */
  outside<T>(work: () => T): T;
}

export interface BotProcess {
  readonly clock: Clock;
  readonly meter: Meter;
  readonly dead: AbortSignal;
}

export const never = <T>(): Promise<T> => new Promise(() => undefined);

export function processClock(clock: EventClock, dead: AbortSignal): Clock {
  return {
    now: () => clock.now(),
    wait: (ms, signal) =>
      new Promise((resolve) => {
        const end = (): void => {
          cancel();
          signal?.removeEventListener("abort", end);
          if (!dead.aborted) resolve();
        };
        const cancel = clock.after(Math.max(1, ms), end);
        if (signal?.aborted) end();
        else signal?.addEventListener("abort", end);
      }),
  };
}

// Tracks the tasks that run after a Slack acknowledgement, to limit their number and wait for them at shutdown.

import { withTimeout } from "../../core/async/timeout.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";

export interface BackgroundTasks {
  /** Starts the task and returns at once; false if too many are running. A failure is logged, never thrown. */
  start(name: string, work: () => Promise<void>): boolean;
  /** Resolves when the running tasks have ended, or after `ms`. */
  settled(ms: number): Promise<void>;
}

export function makeBackgroundTasks(maxTasks: number, clock: Clock, log: Log): BackgroundTasks {
  const inFlight = new Set<Promise<void>>();
  return {
    start: (name, work) => {
      if (inFlight.size >= maxTasks) return false;
      const task: Promise<void> = work()
        .catch((error: unknown) =>
          log.error("work for Slack failed", { work: name, error: error instanceof Error ? error : null }),
        )
        .finally(() => inFlight.delete(task));
      inFlight.add(task);
      return true;
    },
    settled: async (ms) => {
      await withTimeout(clock, ms, Promise.allSettled([...inFlight]), () => undefined);
    },
  };
}

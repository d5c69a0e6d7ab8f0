// Limits how long a start waits for Slack, over all of its steps.
import { withTimeout } from "../../core/async/timeout.ts";
import type { Clock } from "../../core/ports/clock.ts";

/** Returns the work's result, or `late` once the start has waited long enough. The work then goes on. */
export type StartWait = <T, L>(work: Promise<T>, late: L) => Promise<T | L>;

/** For a start that can't go on without Slack. */
export const waitWithoutLimit: StartWait = (work) => work;

/** A healthy Slack answers in less. So a rejected token stops the start, and a replica connects before it is ready. */
const maxWaitMs = 3_000;

export function limitedWait(clock: Clock): StartWait {
  let leftMs = maxWaitMs;

  return async (work, late) => {
    const startedAt = clock.now();
    const result = await withTimeout(clock, leftMs, work, () => late);
    const waitedMs = Math.max(0, clock.now() - startedAt);
    leftMs = Math.max(0, leftMs - waitedMs);
    return result;
  };
}

// Decides when a runner that is shutting down hands its execution over: soon, and only between two changes.
import type { Clock } from "../../core/ports/clock.ts";

/** Most executions end within this time, and the rest are handed over. Shorter than a lease. */
const finishWithinMs = 5_000;

/** Once true, it stays true, and this runner begins no more changes. */
export type MustLeave = () => boolean;

export function mustLeaveAfterGrace(signal: AbortSignal, clock: Pick<Clock, "now">): MustLeave {
  let since: number | null = signal.aborted ? clock.now() : null;
  const stop = (): void => {
    since ??= clock.now();
  };
  signal.addEventListener("abort", stop, { once: true });
  return () => since !== null && clock.now() - since >= finishWithinMs;
}

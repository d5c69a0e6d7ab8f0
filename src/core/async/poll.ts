// Repeats a check until it has a result or a signal aborts.
import type { Clock } from "../ports/clock.ts";
import { backoffMs } from "./backoff.ts";

interface Polling {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The wait after each check: always the same, or doubling. */
  readonly intervalMs: number | Parameters<typeof backoffMs>[1];
}

/**
 * Returns the first result that is not null, even if the signal aborted during that check. No check begins after the
 * abort: the result is null then.
 */
export async function poll<T>(
  { clock, signal, intervalMs }: Polling,
  check: () => Promise<T | null>,
): Promise<T | null> {
  for (let attempt = 0; !signal.aborted; attempt += 1) {
    const result = await check();
    if (result !== null) return result;
    await clock.wait(typeof intervalMs === "number" ? intervalMs : backoffMs(attempt, intervalMs), signal);
  }
  return null;
}

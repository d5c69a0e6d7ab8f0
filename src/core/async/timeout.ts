// Waits for a promise with a timeout.
import type { Clock } from "../ports/clock.ts";

/** Returns the promise's value, or the result of `late` if it takes longer than `ms`. The promise's own failure is passed on. */
export async function withTimeout<T, L>(clock: Clock, ms: number, promise: Promise<T>, late: () => L): Promise<T | L> {
  const stop = new AbortController();
  try {
    return await Promise.race([promise, clock.wait(ms, stop.signal).then(late)]);
  } finally {
    // Without an explicit reason, each abort would create an exception and capture its stack.
    stop.abort("over");
  }
}

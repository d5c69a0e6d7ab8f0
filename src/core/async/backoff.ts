// Computes exponential back-off: the wait doubles with each attempt, up to a limit.

/** The wait after an attempt, counted from 0: `firstMs`, then twice as long each time, and at most `maxMs`. */
export function backoffMs(
  attempt: number,
  { firstMs, maxMs }: { readonly firstMs: number; readonly maxMs: number },
): number {
  return Math.min(firstMs * 2 ** attempt, maxMs);
}

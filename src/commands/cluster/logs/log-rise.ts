// Finds the minute in which the rate of log lines began to rise.

export interface Rise {
  /** The index of the minute in which the rise began. */
  readonly minute: number;
  /** The median lines per minute before the rise. */
  readonly before: number;
  /** The highest lines per minute since the rise. */
  readonly max: number;
}

/** A rise ends after more than this many quiet minutes. */
const maxQuietMinutes = 2;

/** Finds the last rise to three times the usual rate. Null if there is none, or if the rate was high from the start. */
export function findRise(minutes: readonly number[]): Rise | null {
  const usual = quantileOf(minutes, 1 / 5);
  const high = Math.max(usual * 3, usual + 3);
  let [riseStart, quietMinutes] = [0, Number.POSITIVE_INFINITY];
  for (const [minute, count] of minutes.entries()) {
    if (count < high) quietMinutes += 1;
    else {
      if (quietMinutes > maxQuietMinutes) riseStart = minute;
      quietMinutes = 0;
    }
  }
  if (riseStart === 0) return null;
  return {
    minute: riseStart,
    before: quantileOf(minutes.slice(0, riseStart), 1 / 2),
    max: Math.max(...minutes.slice(riseStart)),
  };
}

function quantileOf(counts: readonly number[], fraction: number): number {
  return counts.toSorted((a, b) => a - b)[Math.floor(counts.length * fraction)] ?? 0;
}

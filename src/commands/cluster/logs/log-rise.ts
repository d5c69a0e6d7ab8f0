// When lines began to come more often than before.

export interface Rise {
  /** Which of the minutes it began in. */
  readonly minute: number;
  /** Lines in most minutes before it. */
  readonly before: number;
  /** The most in a minute since. */
  readonly most: number;
}

/** So many quiet minutes end a rise. */
const quietMost = 2;

/** The last rise to three times what is usual, or null: what was high from the start began at a time that is not known. */
export function riseIn(minutes: readonly number[]): Rise | null {
  const usual = rankedAt(minutes, 1 / 5);
  const high = Math.max(usual * 3, usual + 3);
  let [began, quiet] = [0, Number.POSITIVE_INFINITY];
  for (const [minute, count] of minutes.entries()) {
    if (count < high) quiet += 1;
    else {
      if (quiet > quietMost) began = minute;
      quiet = 0;
    }
  }
  if (began === 0) return null;
  return { minute: began, before: rankedAt(minutes.slice(0, began), 1 / 2), most: Math.max(...minutes.slice(began)) };
}

/** So large a part of them is at most this. */
function rankedAt(counts: readonly number[], part: number): number {
  return counts.toSorted((a, b) => a - b)[Math.floor(counts.length * part)] ?? 0;
}

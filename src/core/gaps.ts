// Defines what a read reports about the parts that it could not read.

export interface Gaps {
  /** What could not be read, and why. */
  readonly gaps: readonly string[];
  /** Those of them that only say that the person may not list all namespaces. */
  readonly usualGaps?: readonly string[];
}

export const joinGaps = (reads: readonly Gaps[]): Gaps => ({
  gaps: reads.flatMap(({ gaps }) => gaps),
  usualGaps: reads.flatMap(({ usualGaps = [] }) => usualGaps),
});

export function joinDistinctGaps(reads: readonly Gaps[]): Gaps {
  const joined = joinGaps(reads);
  return { ...joined, gaps: [...new Set(joined.gaps)] };
}

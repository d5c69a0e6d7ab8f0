// Detects whether a metric is clearly higher than usual now, and since when.
import type { Sample } from "./series.ts";

export interface Limits {
  /** Lower values are never too high. */
  readonly min: number;
  /** Higher values are always too high. */
  readonly surely: number;
  /** If true, nothing is reported without a baseline, as for something new. */
  readonly needsBaseline: boolean;
}

export interface Rise {
  readonly value: number;
  /** null if the rise began before the first sample. */
  readonly since: number | null;
}

const baselineFactor = 3;
/** A single value may be noise. */
const minInARow = 2;

/** The samples before `fromMs` are the baseline. */
export function findRise(
  samples: readonly Sample[],
  { fromMs, untilMs, stepMs }: { readonly fromMs: number; readonly untilMs: number; readonly stepMs: number },
  { min, surely, needsBaseline }: Limits,
): Rise | null {
  const finite = samples.filter(([, value]) => Number.isFinite(value));
  const last = finite.at(-1);
  if (last === undefined || last[0] < untilMs - 3 * stepMs) return null;
  const baseline = median(finite.filter(([at]) => at < fromMs).map(([, value]) => value));
  if (baseline === null && needsBaseline) return null;
  const threshold = Math.min(surely, Math.max(min, baselineFactor * (baseline ?? 0)));
  const before = finite.findLastIndex(([, value]) => value < threshold);
  if (finite.length - 1 - before < minInARow) return null;
  return { value: last[1], since: before === -1 ? null : (finite[before + 1]?.[0] ?? null) };
}

function median(values: readonly number[]): number | null {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? null;
}

// Estimates when something runs out, from how its use has grown.

import type { UsageSample } from "../../core/ports/trends.ts";
import { dayMs, hourMs } from "../../core/time/duration.ts";

export const historyMs = 7 * dayMs;
export const stepMs = 6 * hourMs;
const samplesInDay = dayMs / stepMs + 1;
/** A week says nothing about a time beyond this. */
const horizonMs = 365 * dayMs;

export type Forecast =
  | { readonly kind: "used-up" | "lasts" | "unknown" }
  /** `perMs` is the growth of the week, or of the last day where that is much faster. */
  | { readonly kind: "runs-out"; readonly inMs: number; readonly perMs: number; readonly by: "week" | "day" };

export function forecast(samples: readonly UsageSample[], left: number): Forecast {
  if (left <= 0) return { kind: "used-up" };
  if (samples.length < samplesInDay) return { kind: "unknown" };
  const [week, day] = [medianSlope(samples), slopeOfLastDay(samples)];
  const by = day > 2 * Math.max(week, 0) ? "day" : "week";
  const perMs = by === "day" ? day : week;
  return perMs > 0 && left / perMs <= horizonMs
    ? { kind: "runs-out", inMs: left / perMs, perMs, by }
    : { kind: "lasts" };
}

/**
 * The median of the growth from each sample to the one a day later. One import or clean-up then does not count as
 * growth, and neither does a job that runs each night.
 */
function medianSlope(samples: readonly UsageSample[]): number {
  const usedAt = new Map(samples);
  const slopes = samples
    .flatMap(([at, used]) => {
      const next = usedAt.get(at + dayMs);
      return next === undefined ? [] : (next - used) / dayMs;
    })
    .sort((a, b) => a - b);
  return slopes[Math.floor((slopes.length - 1) / 2)] ?? 0;
}

/** Zero unless the use rose at each step: one jump is no growth. */
function slopeOfLastDay(samples: readonly UsageSample[]): number {
  const day = samples.slice(-samplesInDay);
  const [[fromMs, first] = [0, 0], [untilMs, last] = [0, 0]] = [day[0], day.at(-1)];
  const isRising = day.slice(1).every(([, used], index) => used > (day[index]?.[1] ?? used));
  return isRising ? (last - first) / (untilMs - fromMs) : 0;
}

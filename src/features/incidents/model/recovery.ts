// Reads from an incident's plot whether its values came back to normal, and when.
import type { Line, Picture } from "../../../core/messages/picture.ts";

/** "unseen" means that the plot shows no problem, so it can't show a recovery. */
export type Recovery = { readonly at: number } | "not-yet" | "unseen";

/** Without a threshold, a value is bad if it deviates this many times more from the baseline than any earlier value. */
const noiseFactor = 5;
/** The problem is over when at most this fraction of the deviation is left. */
const recoveredFraction = 0.1;
const minBaselineValues = 3;

/** With several lines, the last one to recover counts. */
export function findRecovery({ series, bounds }: Picture, startedAt: number): Recovery {
  const all = series.map((line) => lineRecovery(line, startedAt, bounds[0]?.value));
  if (all.includes("not-yet")) return "not-yet";
  const times = all.flatMap((recovery) => (typeof recovery === "string" ? [] : [recovery.at]));
  return times.length === 0 ? "unseen" : { at: Math.max(...times) };
}

/** A gap is not a recovery: a service that is down may report nothing. */
function lineRecovery({ points }: Line, startedAt: number, threshold: number | undefined): Recovery {
  const samples = points.flatMap(([at, value]) => (value === null ? [] : [{ at, value }]));
  const during = samples.filter(({ at }) => at >= startedAt);
  const before = samples.filter(({ at }) => at < startedAt).map(({ value }) => value);
  // An alert fires a few minutes after the problem began, so the earlier half is the baseline.
  const baseline = before.slice(0, Math.ceil(before.length / 2)).toSorted((a, b) => a - b);
  const usual = baseline[Math.floor(baseline.length / 2)];
  if (usual === undefined || baseline.length < minBaselineValues) return "unseen";
  const deviation = (value: number): number => Math.abs(value - usual);
  const worst = Math.max(0, ...during.map(({ value }) => deviation(value)));
  const isAboveNoise = worst > noiseFactor * Math.max(...baseline.map(deviation)) && worst > Math.abs(usual) * 0.9;
  const isBad = (value: number): boolean =>
    threshold === undefined
      ? isAboveNoise && deviation(value) > worst * recoveredFraction
      : value > threshold !== usual > threshold;
  const last = during.findLastIndex(({ value }) => isBad(value));
  if (last === -1) return "unseen";
  const next = during[last + 1];
  return next === undefined ? "not-yet" : { at: next.at };
}

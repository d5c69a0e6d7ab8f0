// Judges a change by a workload's requests: errors, rejected requests, how many there are, and how long they take. Pure.

import type { Traffic, TrafficPoint } from "../../core/ports/gauge.ts";
import { valueText } from "../../core/text/value-text.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { listDifferences, withDifferences } from "./differences.ts";
import type { Doubt } from "./doubts.ts";
import {
  type CheckTiming,
  type Finding,
  mixedFinding,
  type SymptomText,
  scaleToWindow,
  unknownFinding,
} from "./finding.ts";
import { hasHigherErrorRate, isSignificant, judgeErrors, minRequests, shareText } from "./judge-errors.ts";
import {
  currentPoints,
  failed,
  failedOrRejected,
  lastPoints,
  levelBefore,
  type Measure,
  notGood,
  requestShare,
  staysAbove,
} from "./shares.ts";
import { doubtAboutRise, meanPerStep, type Neighbours, type Rise } from "./traffic-doubts.ts";

/** A dependency that fails over, or restarts, is back within this time. */
export const holdMs = 90_000;

export interface TrafficReading {
  readonly traffic: Traffic;
  readonly neighbours: Neighbours;
  /** Evidence from the pods against the change as the cause of errors. */
  readonly doubt?: Doubt | null;
}

/** Returns a string that says why the metrics are inconclusive so far, or null if there are too few requests. */
export function judgeTraffic(
  { traffic, neighbours, doubt }: TrafficReading,
  moment: CheckTiming,
): Finding | string | null {
  const { stepMs, spanMs, before } = traffic;
  const fromMs = measurementStart(moment) + spanMs;
  const untilMs = windowEnd(moment);
  if (untilMs < fromMs) return "it is too early for metrics";
  const steps = Math.ceil(scaleToWindow(holdMs, moment) / stepMs);
  const points = traffic.after.filter(({ atMs }) => atMs >= fromMs);
  const lastMs = traffic.after.at(-1)?.atMs ?? moment.startedAt;
  const isHeld = untilMs - fromMs >= (steps - 1) * stepMs;
  if (points.length === 0 || lastMs <= untilMs - stepMs) {
    const isGone = isHeld && untilMs - lastMs >= steps * stepMs && meanPerStep(before).all * steps >= minRequests;
    const message = "its requests are missing from the metrics since the change";
    return isGone ? mixedFinding({ message, brief: message }) : "there are no metrics of its requests since the change";
  }
  const measureRise = (measure: Measure): Rise => {
    const present = currentPoints(points, steps, measure);
    const { count, errors } = requestShare(present, measure);
    // The first point covers its whole span, which matters in a window of seconds.
    const covered = points.length < 3 ? (points.length - 1 + spanMs / stepMs) / points.length : 1;
    const levels = { before: levelBefore(before, measure), after: { count: count * covered, errors } };
    return { ...levels, measure, present, threshold: (levels.before.errors + levels.after.errors) / 2 };
  };
  const isLasting = (rise: Rise): boolean =>
    isHeld && hasHigherErrorRate(rise.before, rise.after) && staysAbove(rise.present, rise.measure, rise.threshold);
  const blame = (rise: Rise, observed: SymptomText): Finding => {
    const why = doubt ?? doubtAboutRise(traffic, rise, neighbours);
    return why === null
      ? { kind: "worse", says: `Worse: ${observed.message}.`, brief: "Worse than before.", observed }
      : mixedFinding(observed, why);
  };
  const [errors, refusals] = [measureRise(failed), measureRise(failedOrRejected)];
  if (isLasting(errors)) return blame(errors, { message: `errors rose ${formatRise(errors)}`, brief: "errors rose" });
  const drop = findTrafficDrop(traffic, lastPoints(points, steps, 0));
  // A change may be meant to reject some requests, but not nearly all.
  if (drop !== null && isLasting(refusals) && refusals.after.errors >= 0.9 && refusals.before.errors < 0.5)
    return blame(refusals, { message: `errors, 4xx included, rose ${formatRise(refusals)}`, brief: "errors rose" });
  const observed = drop ?? findSlowdown(traffic);
  if (observed !== null)
    return isHeld || moment.isFinal ? mixedFinding(observed) : unknownFinding("its requests have not settled");
  const passing = findTransientRise(points, errors);
  const rise = passing ?? findMinorRise(errors);
  if (rise === null) {
    const found = judgeErrors(errors.before, errors.after);
    // A fix needs some time to show in the metrics.
    if (found?.isUnfixed === true && !isHeld && !moment.isFinal) return unknownFinding("its errors have not settled");
    return found && withDifferences(found, listDifferences({ traffic, neighbours }, errors.present));
  }
  return moment.isFinal ? mixedFinding(rise) : unknownFinding("its errors have not settled");
}

export const windowEnd = ({ now, endedAt, windowMs }: CheckTiming): number =>
  Math.min(now, (endedAt ?? now) + windowMs);

/** Old pods drop requests while they terminate, so that time counts only if the rollout takes long. */
const measurementStart = (moment: CheckTiming): number =>
  moment.state === "done" && moment.endedAt !== null
    ? moment.endedAt + Math.min(30_000, moment.windowMs / 10)
    : moment.startedAt + scaleToWindow(2 * minuteMs, moment);

const formatRise = ({ before, after }: Pick<Rise, "before" | "after">): string =>
  `from ${shareText(before)} to ${shareText(after)}`;

/** Detects a sharp drop in successful responses: the requests are gone, or are answered with 4xx. */
function findTrafficDrop({ before, stepMs }: Traffic, present: readonly TrafficPoint[]): SymptomText | null {
  // The lower rate is used, so that the end of a short peak does not count as a drop.
  const goodBefore = Math.min(
    meanPerStep(before).good,
    meanPerStep(lastPoints(before, minuteMs / stepMs, minRequests)).good,
  );
  const current = meanPerStep(present);
  const shares = { before: levelBefore(before, notGood), after: requestShare(present, notGood) };
  const rejected = shares.after.errors - requestShare(present, failed).errors;
  const wereRejected = shares.before.errors - levelBefore(before, failed).errors;
  if (
    hasHigherErrorRate(shares.before, shares.after) &&
    rejected - wereRejected >= 0.1 &&
    current.good <= 0.9 * goodBefore
  )
    return {
      message: `errors, 4xx included, rose ${formatRise(shares)}`,
      brief: "more requests are answered with 4xx",
    };
  const hasFallen = current.all <= goodBefore / 2 && goodBefore * present.length >= minRequests;
  const rate = (count: number): string => valueText(Number(((count * 1_000) / stepMs).toPrecision(2)), "");
  const message = `good answers fell from ${rate(goodBefore)} to ${rate(current.good)} a second`;
  return hasFallen ? { message, brief: "it gets far fewer requests" } : null;
}

/** Uses the same thresholds as `diagnose`. */
function findSlowdown({ latency, after }: Traffic): SymptomText | null {
  if (latency === null || latency.after < Math.max(0.25, 3 * latency.before)) return null;
  if (requestShare(after, failed).count < 2 * minRequests) return null;
  const [from, to] = [latency.before, latency.after].map((seconds) => valueText(seconds, "seconds"));
  return { message: `one of 20 requests takes over ${to}, ${from} before`, brief: "it answers more slowly" };
}

/** Finds a rise that is too small, or has too few requests, to justify an undo, but is too large for "No change". */
function findMinorRise({ before, after }: Rise): SymptomText | null {
  const gap = after.errors - before.errors;
  if (gap < Math.min(0.05, Math.max(0.005, 2 * before.errors)) || !isSignificant(before, after)) return null;
  return { message: `errors rose ${formatRise({ before, after })}`, brief: "errors rose" };
}

/** Finds errors that came and went, or that have only just begun. */
function findTransientRise(points: readonly TrafficPoint[], { before, after }: Rise): SymptomText | null {
  const [whole, last] = [requestShare(points, failed), requestShare(lastPoints(points, 1, minRequests), failed)];
  const high = [whole, after, last].find((share) => hasHigherErrorRate(before, share));
  const message =
    high && `errors rose at times, ${formatRise({ before, after: high })}, and are at ${shareText(last)} now`;
  return message === undefined ? null : { message, brief: "errors rose at times" };
}

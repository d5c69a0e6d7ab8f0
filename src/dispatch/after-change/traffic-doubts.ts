// Looks for evidence against a change as the cause of a lasting rise of errors. Pure.

import type { BeforeAndAfter, Requests, ServedRequests, Traffic, TrafficPoint } from "../../core/ports/gauge.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type Doubt, openDoubts, otherCauses } from "./doubts.ts";
import { hasHigherErrorRate, minOutageRequests, minRequests } from "./judge-errors.ts";
import { findRise, lastPoints, type Measure, notGood, requestShare } from "./shares.ts";

export interface Rise extends BeforeAndAfter<ServedRequests> {
  readonly measure: Measure;
  /** Halfway between the two levels. */
  readonly threshold: number;
  /** The points from which `after` is computed. */
  readonly present: readonly TrafficPoint[];
}

/** null where the other workloads' metrics could not be read. */
export type Neighbours = readonly BeforeAndAfter<Requests>[] | null;

/** Returns null if there is no evidence against the change as the cause. */
export function doubtAboutRise(traffic: Traffic, rise: Rise, neighbours: Neighbours): Doubt | null {
  const { measure, threshold } = rise;
  const run = findRise(traffic.after, measure, { threshold, steps: rise.present.length });
  if (beganBefore(traffic, rise)) return otherCauses.roseBefore;
  const peaks = traffic.before.filter((point) => requestShare([point], measure).errors >= threshold);
  const isPeak = hasHigherErrorRate(rise.before, requestShare(peaks, measure));
  if (isPeak && run.length + rise.present.length <= 3 * peaks.length) return openDoubts.highBefore;
  if (failOnOldPods(traffic, rise)) return otherCauses.oldPodsErred;
  if (isUnderMoreLoad(traffic, rise)) return otherCauses.moreLoad;
  if (neighbours === null) return openDoubts.neighboursUnread;
  const isShared = neighbours.some(({ before, after }) =>
    hasHigherErrorRate(requestShare([before], measure), requestShare([after], measure)),
  );
  return isShared ? otherCauses.neighbourErrs : null;
}

function beganBefore({ before, across, ofOldPods, stepMs, spanMs }: Traffic, rise: Rise): boolean {
  const { measure, threshold } = rise;
  const steps = Math.ceil((minuteMs + spanMs) / stepMs);
  const earlier = requestShare(before.slice(0, -steps), measure);
  if (hasHigherErrorRate(earlier, requestShare(lastPoints(before, 1, minRequests), measure))) return true;
  // With little traffic, two failures at the end may be the only sign of an outage so far.
  const endings = before.slice(-steps).map((_, index) => requestShare(before.slice(-index - 1), measure));
  if (endings.some(({ count, errors }) => errors >= threshold && errors * count >= 1.5)) return true;
  // Errors just before the change show in the first scrape after it. Old pods, if identifiable, are better evidence.
  if (across === null || ofOldPods !== null) return false;
  return requestShare([across], measure).errors > threshold + (rise.after.errors - threshold) / 10;
}

/**
 * Checks the period in which the whole workload failed. A few errors while old pods shut down are diluted by their good
 * answers.
 */
function failOnOldPods({ after, ofOldPods }: Traffic, { measure, threshold, before }: Rise): boolean {
  const first = after.find((point) => requestShare([point], measure).errors >= (before.errors + threshold) / 2);
  const old = requestShare(ofOldPods?.filter(({ atMs }) => atMs >= (first?.atMs ?? 0)) ?? [], measure);
  return old.count >= minOutageRequests && old.errors >= threshold;
}

/** Retries also increase the requests, but not the successful ones. */
function isUnderMoreLoad({ before, stepMs }: Traffic, { present }: Rise): boolean {
  const [was, is] = [meanPerStep(lastPoints(before, minuteMs / stepMs, minRequests)), meanPerStep(present)];
  return is.all >= 1.5 * was.all && is.good >= 1.1 * was.good;
}

export function meanPerStep(points: readonly TrafficPoint[]): { readonly all: number; readonly good: number } {
  const { count, errors } = requestShare(points, notGood);
  const all = count / Math.max(1, points.length);
  return { all, good: all * (1 - errors) };
}

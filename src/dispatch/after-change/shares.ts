// Measures the share of bad answers over time: its level just before a change, and whether a rise lasts. Pure.

import type { Requests, ServedRequests, TrafficPoint } from "../../core/ports/gauge.ts";
import { isSignificant, minOutageRequests, minRequests } from "./judge-errors.ts";

/** How many of the requests count as bad. */
export type Measure = (requests: Requests) => number;

export const failed: Measure = (requests) => requests.failed;
export const failedOrRejected: Measure = (requests) => requests.failed + requests.rejected;
export const notGood: Measure = (requests) => requests.failed + requests.rejected + requests.throttled;

const sum = (points: readonly Requests[], measure: Measure): number =>
  points.reduce((total, point) => total + measure(point), 0);

export function requestShare(points: readonly Requests[], measure: Measure): ServedRequests {
  const count = sum(points, ({ all }) => all);
  return { count, errors: count === 0 ? 0 : sum(points, measure) / count };
}

/** The last `steps` points, and as many more as it takes to have `requests`. */
export function lastPoints(points: readonly TrafficPoint[], steps: number, requests: number): readonly TrafficPoint[] {
  let [from, count] = [points.length, 0];
  while (from > 0 && (points.length - from < steps || count < requests)) {
    from -= 1;
    count += points[from]?.all ?? 0;
  }
  return points.slice(from);
}

/** Goes back only while the share stays the same, because a mean over minutes would hide an outage that had just begun. */
export function levelBefore(points: readonly TrafficPoint[], measure: Measure): ServedRequests {
  let { length } = lastPoints(points, 1, minRequests);
  for (; length < points.length; length *= 2) {
    const [later, earlier] = [points.slice(-length), points.slice(-2 * length, -length)];
    if (isSignificant(requestShare(later, measure), requestShare(earlier, measure))) break;
  }
  return requestShare(points.slice(-length), measure);
}

/** Returns the points that describe the present. If nearly all requests fail, a few are enough. */
export function currentPoints(
  points: readonly TrafficPoint[],
  steps: number,
  measure: Measure,
): readonly TrafficPoint[] {
  const few = lastPoints(points, steps, minOutageRequests);
  return requestShare(few, measure).errors >= 0.9 ? few : lastPoints(points, steps, minRequests);
}

/** Whether the share is above `threshold` in each third of the time, and in the very last requests. */
export function staysAbove(points: readonly TrafficPoint[], measure: Measure, threshold: number): boolean {
  const parts = Math.min(3, points.length);
  const thirds = Map.groupBy(points, (_, index) => Math.floor((index * parts) / points.length));
  // Take enough requests that some of them would have failed.
  const latest = lastPoints(points, 1, 3 / threshold);
  return [...thirds.values(), latest].every((part) => requestShare(part, measure).errors >= threshold);
}

/** The points since the share was last below `threshold` for `steps` in a row. */
export function findRise(
  points: readonly TrafficPoint[],
  measure: Measure,
  { threshold, steps }: { readonly threshold: number; readonly steps: number },
): readonly TrafficPoint[] {
  const calmUntil = points.findLastIndex((_, index) => {
    const { count, errors } = requestShare(points.slice(Math.max(0, index + 1 - steps), index + 1), measure);
    return count > 0 && errors < threshold;
  });
  return points.slice(calmUntil + 1);
}

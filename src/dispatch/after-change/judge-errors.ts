// Judges a change by the share of failed requests before and after it. Pure.

import type { Served } from "../../core/ports/gauge.ts";
import { valueText } from "../../core/text/value-text.ts";
import type { Finding } from "./finding.ts";

/** With fewer requests, even a large share of errors could be missed. */
export const minRequests = 50;
const minFailures = 5;
/** In standard errors. The check is repeated, so chance must explain very little. */
const minDistance = 3;

/** null where there are too few requests to tell. */
export function judgeErrors(before: Served, after: Served): Finding | null {
  const [from, to] = [share(before), share(after)];
  const [low, high] = before.errors < after.errors ? [before, after] : [after, before];
  const gap = high.errors - low.errors;
  const matters = gap >= 0.1 || (gap >= 0.01 && high.errors >= 2 * low.errors);
  if (low.count < minRequests || high.count < minRequests) {
    // Few requests still show an outage.
    if (gap < 0.5 || Math.min(low.count, high.count) < 2 * minFailures) return null;
  }
  if (!matters)
    return { kind: "same", says: `No change: ${to} of requests fail, ${from} before.`, brief: "No change." };
  if (high.errors * high.count < minFailures || gap < minDistance * standardError(low, high)) return null;
  return high === after
    ? { kind: "worse", says: `Worse: errors rose from ${from} to ${to}.`, brief: "Worse than before." }
    : { kind: "better", says: `Errors fell from ${from} to ${to}.`, brief: "Better than before." };
}

/** Of the difference between two proportions, pooled. */
function standardError(one: Served, other: Served): number {
  const pooled = (one.errors * one.count + other.errors * other.count) / (one.count + other.count);
  return Math.sqrt(pooled * (1 - pooled) * (1 / one.count + 1 / other.count));
}

const share = ({ errors }: Served): string => valueText(Number(errors.toPrecision(2)), "share");

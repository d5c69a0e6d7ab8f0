// Decides whether a canary step has passed. A step without enough data never passes.

import type { ServedRequests } from "../../core/ports/gauge.ts";
import { type CanaryProgress, missingDataTimeoutMs, type PlannedCanary } from "../../core/records/canary.ts";

export interface Verdict {
  readonly kind: "wait" | "pass" | "fail";
  readonly message: string;
}

export const formatShare = (share: number): string => `${Number((100 * share).toPrecision(3))}%`;

/** `served` is a string with the reason if no request data is available. */
export function judgeTraffic(
  { workload, everyMs, maxErrorPercent, minRequests }: PlannedCanary,
  { writtenAt, countsFrom, now }: Pick<CanaryProgress, "writtenAt" | "countsFrom"> & { readonly now: number },
  served: ServedRequests | string,
): Verdict {
  const isLate = now >= writtenAt + everyMs + missingDataTimeoutMs;
  const waitOrFail = (message: string): Verdict =>
    isLate ? { kind: "fail", message: `The step was not confirmed in time. ${message}` } : { kind: "wait", message };
  if (typeof served === "string") return waitOrFail(served);
  const count = Math.floor(served.count);
  if (count < minRequests)
    return waitOrFail(`${workload.name} got ${count} of the ${minRequests} requests that the check needs.`);
  const message = `${formatShare(served.errors)} of ${count} requests to ${workload.name} failed. The limit is ${maxErrorPercent}%.`;
  if (served.errors > maxErrorPercent / 100) return { kind: "fail", message };
  return isLate || now < countsFrom + everyMs ? waitOrFail(message) : { kind: "pass", message };
}

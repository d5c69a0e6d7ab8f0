// Adds up request rates by status into numbers of good, failed and rejected requests for each step.
import type { Requests, TrafficPoint } from "../../core/ports/gauge.ts";
import { type Family, failedGrpcCodes, grpcStatus } from "./requests.ts";
import type { Series } from "./series.ts";

export const noRequests: Requests = { all: 0, failed: 0, rejected: 0, throttled: 0 };

/** The labels that tell how a request ended, for `sum by`. */
export const statusLabels = ({ status, failedGrpc }: Family): string =>
  [...status, ...(failedGrpc === undefined ? [] : [grpcStatus])].join(", ");

/** RESOURCE_EXHAUSTED */
const throttledGrpcCode = "8";

function requestOutcome({ labels }: Series, { status }: Family): Exclude<keyof Requests, "all"> | null {
  const has = (pattern: RegExp): boolean => status.some((label) => pattern.test(labels[label] ?? ""));
  const grpc = labels[grpcStatus] ?? "";
  if (has(/^5..$/) || failedGrpcCodes.includes(grpc)) return "failed";
  if (has(/^429$/) || grpc === throttledGrpcCode) return "throttled";
  return has(/^4..$/) || Number(grpc) > 0 ? "rejected" : null;
}

/** Oldest first. */
export function toTrafficPoints(series: readonly Series[], family: Family, stepMs: number): readonly TrafficPoint[] {
  const points = new Map<number, Requests>();
  for (const entry of series) {
    const outcome = requestOutcome(entry, family);
    for (const [atMs, rate] of entry.samples.filter(([, value]) => Number.isFinite(value))) {
      const [sum, count] = [points.get(atMs) ?? noRequests, (rate * stepMs) / 1_000];
      points.set(atMs, { ...sum, all: sum.all + count, ...(outcome && { [outcome]: sum[outcome] + count }) });
    }
  }
  return [...points].map(([atMs, requests]) => ({ atMs, ...requests })).sort((a, b) => a.atMs - b.atMs);
}

/** Adds to the last point the errors of series that have only just appeared. Their counters may be old, so it caps them. */
export function withFirstErrors(points: readonly TrafficPoint[], first = noRequests): readonly TrafficPoint[] {
  const last = points.at(-1);
  if (last === undefined) return points;
  const [failed, rejected] = [Math.min(first.failed, last.all), Math.min(first.rejected, last.all)];
  const sum = { all: last.all + failed + rejected, failed: last.failed + failed, rejected: last.rejected + rejected };
  return points.with(-1, { ...last, ...sum });
}

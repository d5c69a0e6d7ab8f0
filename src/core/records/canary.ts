// Types and texts for canaries, which shift a route's traffic weights step by step.
// A canary is a temporary change that stays only if every step passes its check.
import { formatDuration } from "../time/duration.ts";

/** The weight of each backend, for each rule that splits traffic. */
export type Split = readonly Readonly<Record<string, number>>[];

/** Part of the plan's digest. */
export type PlannedCanary = {
  /** The id of the backend that gains traffic. */
  readonly to: string;
  /** The workload behind it, in the route's namespace. Only its requests count. */
  readonly workload: { readonly kind: string; readonly name: string; readonly uid: string };
  /** The key of the Prometheus server to query. */
  readonly server: string;
  /** Percentages, rising. */
  readonly steps: readonly number[];
  readonly everyMs: number;
  readonly maxErrorPercent: number;
  readonly minRequests: number;
};

export interface CanaryProgress {
  /** An index of `steps`. */
  readonly step: number;
  readonly writtenAt: number;
  /** Requests are counted from this time. It moves forward while a gateway has not accepted the weights. */
  readonly countsFrom: number;
  /** The weights of the next step, once it is in the audit log. They may have been sent. */
  readonly next: Split | null;
  readonly readings: readonly CanaryReading[];
  readonly says: string;
}

export interface CanaryReading {
  readonly at: number;
  readonly percent: number;
  /** The share of failed requests, from 0 to 1, or null without data. */
  readonly errors: number | null;
}

/** How long a step waits for missing data after its time. That covers two scrapes at Prometheus's default interval. */
export const missingDataTimeoutMs = 120_000;

const stepsText = ({ steps, everyMs }: PlannedCanary): string =>
  `${steps.map((step) => `${step}%`).join(" → ")}, ${formatDuration(everyMs)} each`;

export function canaryTerms(canary: PlannedCanary): readonly string[] {
  const { workload, maxErrorPercent, minRequests } = canary;
  return [
    `Steps: ${stepsText(canary)}.`,
    `Check: in each step ${workload.name} answers at least ${minRequests} requests, with at most ${maxErrorPercent}% errors (5xx; in Istio also failed gRPC calls).`,
  ];
}

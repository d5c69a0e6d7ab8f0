// Detects containers that are often throttled at their CPU limit, from the kubelet's counters.
import type { Signal, SignalPlace } from "../../core/ports/signals.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { valueText } from "../../core/text/value-text.ts";
import { type Place, selector } from "./place.ts";
import type { Prometheus } from "./port.ts";
import { findRise, type Limits } from "./rise.ts";

/** Queries, for each container, the share of the scheduler's periods in which it used up its limit. */
export function throttledQuery(place: Place): string {
  const periods = (which: string): string =>
    `sum by (container) (rate(container_cpu_cfs_${which}_total${selector(place, 'container!=""')}[5m]))`;
  return `${periods("throttled_periods")} / (${periods("periods")} > 0)`;
}

/** Over a quarter, as in kubernetes-mixin's CPUThrottlingHigh, and three times the usual share; or over half. */
const limits: Limits = { min: 0.25, surely: 0.5, needsBaseline: false };
const stepMs = 120_000;

export async function throttling(
  port: Prometheus,
  { fromMs, untilMs, ...place }: SignalPlace & Place,
  deadline: AbortSignal,
): Promise<readonly Signal[] | Refusal> {
  const range = { fromMs: fromMs - 2 * (untilMs - fromMs), untilMs, stepMs };
  const answer = await port.over(throttledQuery(place), range, deadline);
  if (isRefusal(answer)) return answer;
  return answer.series.flatMap(({ labels: { container }, samples }): Signal[] => {
    const rise = findRise(samples, { fromMs, untilMs, stepMs }, limits);
    if (rise === null || container === undefined) return [];
    const message = `Container ${container} is throttled at its CPU limit ${valueText(rise.value, "share")} of the time`;
    return [{ kind: "throttling", message, container, since: rise.since, on: null }];
  });
}

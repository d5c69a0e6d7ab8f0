// Reads a changed workload's requests from the metrics servers that the requester may ask.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { GaugeServer } from "../../core/ports/systems.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { type CheckTiming, scaleToWindow } from "./finding.ts";
import type { Metrics } from "./judge.ts";
import { minOutageRequests } from "./judge-errors.ts";
import { holdMs, judgeTraffic, windowEnd } from "./judge-traffic.ts";
import { gaugeServers, mayReadErrors } from "./metrics.ts";
import { failed, lastPoints, requestShare } from "./shares.ts";

export const baselineMs = 5 * minuteMs;
/** For a long window or a long rollout, only the end is read. */
const maxSteps = 180;

interface MetricsQuery {
  readonly person: Person;
  readonly moment: CheckTiming;
  /** No pod was ready before the change. */
  readonly wasDown: boolean;
}

export async function readMetrics(deps: Deps, workload: ObjectRef, query: MetricsQuery): Promise<Metrics> {
  const all = gaugeServers(deps, workload.cluster);
  const servers = all.filter((server) => mayReadErrors(deps, server, query.person));
  if (all.length > 0 && servers.length === 0) return { kind: "none", why: "the requester may not read metrics" };
  const found = await Promise.all(servers.map((server) => readFrom(server, workload, query)));
  const firstOf = (kind: Metrics["kind"]): Metrics | undefined => found.find((result) => result.kind === kind);
  const failing = found.find((result) => "manyFail" in result);
  return firstOf("read") ?? failing ?? firstOf("missing") ?? found[0] ?? { kind: "none", why: "there are no metrics" };
}

async function readFrom(
  { gauge, key, title }: GaugeServer,
  workload: ObjectRef,
  { moment, wasDown }: MetricsQuery,
): Promise<Metrics> {
  const stepMs = 1_000 * Math.ceil(scaleToWindow(10, moment));
  const untilMs = windowEnd(moment);
  const before = { fromMs: moment.startedAt - baselineMs, untilMs: moment.startedAt };
  const after = { fromMs: Math.max(moment.startedAt, untilMs - maxSteps * stepMs), untilMs };
  const traffic = await gauge.traffic(workload, { before, after, stepMs });
  if (isRefusal(traffic)) return { kind: "missing", why: `${title} gave no metrics` };
  if (traffic === null) {
    // Pods that were down left no metrics. Running again is no improvement if their requests fail.
    const since = wasDown ? await gauge.traffic(workload, { before: after, after, stepMs }) : null;
    const points = since === null || isRefusal(since) ? [] : since.after;
    const { count, errors } = requestShare(
      lastPoints(points, scaleToWindow(holdMs, moment) / stepMs, minOutageRequests),
      failed,
    );
    const manyFail = count >= minOutageRequests && errors >= 0.25;
    return { kind: "none", why: "there are no metrics of its requests from before", ...(manyFail && { manyFail }) };
  }
  const metrics = { kind: "read", server: key, traffic, neighbours: [] } as const;
  const found = judgeTraffic(metrics, moment);
  if (typeof found === "string" || (found?.kind !== "worse" && !moment.isFinal)) return metrics;
  // The whole namespace is queried only for the final verdict, or if the result could clear the change of blame.
  const recent = { fromMs: untilMs - scaleToWindow(holdMs, moment) - traffic.spanMs, untilMs };
  const neighbours = await gauge.neighbours(workload, { before, after: recent });
  return { ...metrics, neighbours: isRefusal(neighbours) ? null : neighbours };
}

// Checks whether a runbook step's metric is within its bounds. Missing data counts as outside.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import type { Person } from "../../core/person.ts";
import { policyRequesterOf } from "../../core/policy/policy.ts";
import type { GaugeServer } from "../../core/ports/systems.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { Pause } from "../../core/runbooks/runbook.ts";
import { denied } from "../../dispatch/decide/denied.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { noSuchSystem } from "../../dispatch/plan/prepare.ts";
import { inSystem, whereOf } from "../../dispatch/plan/question.ts";

type Metric = Extract<Pause, { kind: "metric" }>;

export interface MetricReading {
  readonly holds: boolean;
  readonly says: string;
}

/** Refuses what waiting can't fix: a wrong query, a missing server, or a policy that denies the read. */
export async function readMetric(deps: Deps, metric: Metric, person: Person): Promise<MetricReading | Refusal> {
  const { query, min, max, instance } = metric;
  const [server, other] = deps.systems.gauges().filter(({ name }) => instance === null || name === instance);
  if (server === undefined) return noSuchSystem(instance === null ? "prometheus" : `prometheus/${instance}`);
  if (other !== undefined)
    return refuse(
      "bad-argument",
      `Both ${server.title} and ${other.title} have metrics.`,
      "The step must name one as its “instance”.",
    );
  const now = deps.clock.now();
  const forbidden = checkMayReadMetrics(deps, server, { person, query });
  if (forbidden !== null) return forbidden;
  const values = await server.gauge.values(query, now);
  if (isRefusal(values)) return values.code === "bad-argument" ? values : { holds: false, says: values.message };
  if (values.length === 0) return { holds: false, says: "The query has no data." };
  const outside = values.find((value) => !(value >= (min ?? -Infinity) && value <= (max ?? Infinity)));
  const says = `It is ${Number((outside ?? values[0] ?? 0).toPrecision(6))}, and must be ${formatBounds(metric)}.`;
  return { holds: outside === undefined, says };
}

/** Asks the policy as if the person typed `metrics`. */
export function checkMayReadMetrics(
  deps: Deps,
  server: GaugeServer,
  { person, query }: { readonly person: Person; readonly query: string },
): Refusal | null {
  const places = (server.clusters.length === 0 ? [""] : server.clusters).map((cluster) =>
    inSystem(server.system, { cluster, environment: whereOf(deps).environmentOf(cluster) }),
  );
  const about = { args: { query }, places, risks: [], dryRun: false, now: deps.clock.now() };
  const decision = decidePolicy(deps.policy(), {
    verb: "metrics",
    verbKind: "read",
    who: policyRequesterOf(person),
    ...about,
  });
  if (decision.kind === "deny") return denied(decision, { verb: "metrics" });
  return null;
}

export function formatBounds({ min, max }: Metric): string {
  return [...(min === null ? [] : [`at least ${min}`]), ...(max === null ? [] : [`at most ${max}`])].join(" and ");
}

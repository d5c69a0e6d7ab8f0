// Reads a workload's requests and errors for a person, under the policy. Canaries and the check after a change use it.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { ServedRequests, TimeRange } from "../../core/ports/gauge.ts";
import type { GaugeServer } from "../../core/ports/systems.ts";
import type { Refusal } from "../../core/refusal.ts";
import { refuseDenied } from "../decide/denied.ts";
import type { Deps } from "../deps.ts";
import { placeContext } from "../plan/question.ts";
import { systemPlace } from "../plan/read-question.ts";

/** The servers that may have metrics of a cluster. */
export function gaugeServers({ systems }: Pick<Deps, "systems">, cluster: string): readonly GaugeServer[] {
  return systems.gauges().filter(({ clusters }) => clusters.length === 0 || clusters.includes(cluster));
}

/** Asks the policy as if the person typed `metrics`. */
export function checkMayReadMetrics(
  deps: Deps,
  server: GaugeServer,
  { person, query }: { readonly person: Person; readonly query: string },
): Refusal | null {
  const places = (server.clusters.length === 0 ? [""] : server.clusters).map((cluster) =>
    systemPlace(server.system, { cluster, environment: placeContext(deps).environmentOf(cluster) }),
  );
  const details = { args: { query }, places, risks: [], dryRun: false, now: deps.clock.now() };
  const decision = decidePolicy(deps.policy(), {
    verb: "metrics",
    verbKind: "read",
    who: toPolicyRequester(person),
    ...details,
  });
  if (decision.kind === "deny") return refuseDenied(decision, { verb: "metrics" });
  return null;
}

export const mayReadErrors = (deps: Deps, server: GaugeServer, person: Person): boolean =>
  checkMayReadMetrics(deps, server, { person, query: "errors" }) === null;

/** Returns null if the server has no data on the workload's requests in that time. */
export async function readServedRequests(
  deps: Deps,
  server: GaugeServer,
  { person, workload, ...range }: TimeRange & { readonly person: Person; readonly workload: ObjectRef },
): Promise<ServedRequests | null | Refusal> {
  return checkMayReadMetrics(deps, server, { person, query: "errors" }) ?? server.gauge.served(workload, range);
}

// Tells whether a workload, or every workload of a namespace or cluster, is healthy.
import { numberAt } from "../../../core/json/json.ts";
import type { Cluster, Overview, OverviewScope, WorkloadRow } from "../../../core/ports/clusters.ts";
import type { WatchScope } from "../../../core/records/watch.ts";
import { isRefusal, type Refusal, refuseForbidden } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { rolloutResource, rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { repeatedFailures } from "../../../kubernetes/health/signs.ts";
import { formatScope } from "../model/format.ts";

export type Health =
  { readonly kind: "healthy"; readonly message: string } | { readonly kind: "unhealthy" | "gone" | "unknown" };

const overviewScope = ({ namespace }: WatchScope): OverviewScope =>
  namespace === null ? { kind: "cluster" } : { kind: "namespace", namespace };

/** Returns null for a Rollout, since Rollouts are not cached. */
export function cachedHealth(cluster: Cluster, scope: WatchScope, now: number): Health | null {
  return scope.workload?.kind === "Rollout"
    ? null
    : healthFromOverview(cluster.overview(overviewScope(scope)), scope, now);
}

export async function readHealth(cluster: Cluster, scope: WatchScope, now: number): Promise<Health | Refusal> {
  if (scope.workload?.kind === "Rollout") return rolloutHealth(cluster, scope.namespace, scope.workload.name);
  const overview = await cluster.loadOverview(overviewScope(scope));
  if (isRefusal(overview)) return overview;
  if (overview?.isPartial !== true) return healthFromOverview(overview, scope, now);
  const place = formatScope({ cluster: scope.cluster, namespace: scope.namespace });
  return refuseForbidden(`You may not list all workloads and pods in ${place}.`, "See `/ops whoami`");
}

const isReady = ({ health, ready, desired }: WorkloadRow): boolean =>
  health === "healthy" || (health === "paused" && ready >= desired);

function healthFromOverview(overview: Overview | null, { namespace, workload }: WatchScope, now: number): Health {
  if (overview === null || !overview.live) return { kind: "unknown" };
  const { workloads, troubled, pods } = overview;
  // A repeating problem counts as unhealthy, even though all pods are ready between two episodes.
  const repeating = repeatedFailures(overview, now);
  if (workload === undefined) {
    if (workloads.length + pods.total === 0) return { kind: "gone" };
    // The pods of a failed Job stay until somebody deletes them.
    const hasTrouble = repeating.size > 0 || troubled.some((pod) => !/^(?:Cron)?Job\//.test(pod.workload));
    const isHealthy = !hasTrouble && workloads.every((row) => isReady(row) || row.health === "scaled-to-zero");
    return isHealthy ? { kind: "healthy", message: `${counted(pods.ready, "pod")} ready` } : { kind: "unhealthy" };
  }
  const row = workloads.find(({ object }) => object.kind.kind === workload.kind && object.name === workload.name);
  if (row === undefined) return { kind: "gone" };
  const isHealthy = isReady(row) && !repeating.has(`${namespace}/${workload.kind}/${workload.name}`);
  return isHealthy ? { kind: "healthy", message: row.statusText } : { kind: "unhealthy" };
}

async function rolloutHealth(cluster: Cluster, namespace: string | null, name: string): Promise<Health | Refusal> {
  const kind = await cluster.kindOf(rolloutResource);
  const rollout = isRefusal(kind) ? kind : await cluster.read({ cluster: cluster.info.name, kind, namespace, name });
  if (isRefusal(rollout)) return rollout;
  if (rollout === null) return { kind: "gone" };
  const { isSeen, phase } = rolloutState(rollout);
  const [ready, desired] = [numberAt(rollout, 0, "status", "readyReplicas"), numberAt(rollout, 1, "spec", "replicas")];
  const isHealthy = isSeen && phase === "Healthy" && ready >= desired && desired > 0;
  return isHealthy ? { kind: "healthy", message: `${ready} of ${desired} ready` } : { kind: "unhealthy" };
}

// Reads a workload together with the autoscalers and disruption budgets of its namespace.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import type { Observation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Neighbours } from "../ownership.ts";
import { type Live, readLive, requireCluster } from "./live.ts";

export interface Workload extends Live {
  readonly neighbours: Neighbours;
}

export const noNeighbours: Neighbours = { autoscalers: [], disruptionBudgets: [] };

/** Whether the change only adds pods to the workload. No disruption budget matters then, so none is listed. */
export type OnlyAdds = (workload: KubeObject) => boolean;

/** The live workload and what may override or hinder a change of it. */
export async function readWorkload(
  clusters: Clusters,
  target: ObjectRef,
  onlyAdds?: OnlyAdds,
): Promise<Workload | Refusal> {
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;
  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const read = onlyAdds?.(live.object) === true ? readAutoscalers : readNeighbours;
  const neighbours = await read(cluster, target.namespace);
  return isRefusal(neighbours) ? neighbours : { ...live, neighbours };
}

/** Lists all of them in a namespace. Their selectors and targets say which workloads they apply to. */
export async function readNeighbours(cluster: Cluster, namespace: string | null): Promise<Neighbours | Refusal> {
  const [neighbours, disruptionBudgets] = await Promise.all([
    readAutoscalers(cluster, namespace),
    listObjects(cluster, "poddisruptionbudgets.policy", namespace),
  ]);
  if (isRefusal(neighbours)) return neighbours;
  return isRefusal(disruptionBudgets) ? disruptionBudgets : { ...neighbours, disruptionBudgets };
}

async function readAutoscalers(cluster: Cluster, namespace: string | null): Promise<Neighbours | Refusal> {
  const autoscalers = await listObjects(cluster, "horizontalpodautoscalers.autoscaling", namespace);
  return isRefusal(autoscalers) ? autoscalers : { ...noNeighbours, autoscalers };
}

/** Records facts that the server can't guard in the plan, each with the version that was seen. */
export function toObservations(neighbours: Neighbours): readonly Observation[] {
  return [...neighbours.autoscalers, ...neighbours.disruptionBudgets].map((object) => ({
    what: `${textAt(object, "kind")} ${textAt(object, "metadata", "name")}`,
    resourceVersion: textAt(object, "metadata", "resourceVersion"),
  }));
}

/** Empty where the cluster serves no such kind. */
async function listObjects(
  cluster: Cluster,
  word: string,
  namespace: string | null,
): Promise<readonly KubeObject[] | Refusal> {
  const kind = await cluster.kindOf(word);
  if (isRefusal(kind)) return kind.code === "no-such-kind" ? [] : kind;
  const list = await cluster.list({ kind, namespace, limit: 500 });
  return isRefusal(list) ? list : list.items;
}

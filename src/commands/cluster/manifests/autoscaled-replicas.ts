// Finds out whether an autoscaler sets the replicas for which a manifest has a count.

import { at, type JsonObject, textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { findScaledObjectName, scales } from "../../../kubernetes/autoscalers/bounds.ts";
import { readNeighbours } from "../../../kubernetes/live/neighbours.ts";

export interface IgnoredReplicas {
  readonly count: number;
  /** The name of the HorizontalPodAutoscaler. */
  readonly autoscaler: string;
}

interface Workload {
  readonly ref: ObjectRef;
  readonly live: JsonObject | null;
  readonly body: JsonObject;
}

/** The field managers don't tell: a count that an autoscaler has set may have no owner. */
export async function findIgnoredReplicas(
  cluster: Cluster,
  { ref, live, body }: Workload,
): Promise<IgnoredReplicas | null | Refusal> {
  const count = at(body, "spec", "replicas");
  if (live === null || typeof count !== "number" || ref.namespace === null) return null;

  const running = at(live, "spec", "replicas");
  const neighbours = await readNeighbours(cluster, ref.namespace);
  // Nobody needs the right to list autoscalers for a count that stays as it is.
  if (isRefusal(neighbours)) return count === running && neighbours.code === "cluster-forbids" ? null : neighbours;

  const autoscaler = neighbours.autoscalers.find((candidate) => scales(candidate, ref));
  if (autoscaler === undefined) return null;

  // An autoscaler leaves a workload at zero alone. Only KEDA starts it again.
  const isIdle = running === 0 && findScaledObjectName(autoscaler) === null;
  return isIdle ? null : { count, autoscaler: textAt(autoscaler, "metadata", "name") };
}

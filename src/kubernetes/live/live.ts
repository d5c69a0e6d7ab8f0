// Finds a cluster by name, and reads the live object that a target names.

import { textAt } from "../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withCorrection } from "../../core/refusal.ts";

export interface Live {
  readonly object: KubeObject;
  /** Includes the uid that this read saw. */
  readonly ref: ObjectRef;
}

export function requireCluster(clusters: Clusters, name: string): Cluster | Refusal {
  const cluster = clusters.get(name);
  if (cluster !== null) return cluster;
  const names = clusters.all().map((info) => info.name);
  return withCorrection(
    { value: name, placeholder: "CLUSTER" },
    refuse("no-such-cluster", `There is no cluster “${name}”.`, `Clusters are ${names.join(", ")}.`),
  );
}

export async function readLive(clusters: Clusters, target: ObjectRef): Promise<Live | Refusal> {
  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const object = await cluster.read(target);
  if (isRefusal(object)) return object;
  if (object === null) return refuseGone(target);
  return { object, ref: { ...target, uid: textAt(object, "metadata", "uid") } };
}

export function refuseGone(target: ObjectRef): Refusal {
  return refuse("no-such-target", `${fullName(target)} no longer exists.`, "What runs now: `/ops status`");
}

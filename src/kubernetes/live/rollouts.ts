// Reads a live Argo Rollout, with the workload that holds its pod template.
import { at, textAt } from "../../core/json/json.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { rolloutResource } from "../argo-rollout.ts";
import { clusterOf, type Live, readLive } from "./live.ts";

export interface Rollout extends Live {
  /** What `spec.workloadRef` names, or null. */
  readonly workload: Live | null;
}

export const oneRollout = { kinds: [rolloutResource], scope: "object", summary: "the Rollout" } as const;

export const isRollout = ({ kind }: ObjectRef): boolean => `${kind.resource}.${kind.group}` === rolloutResource;

export async function readRollout(clusters: Clusters, target: ObjectRef): Promise<Rollout | Refusal> {
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;
  const named = at(live.object, "spec", "workloadRef");
  if (named === undefined) return { ...live, workload: null };
  const cluster = clusterOf(clusters, target.cluster);
  const kind = isRefusal(cluster)
    ? cluster
    : await cluster.kindOfManifest(textAt(named, "apiVersion"), textAt(named, "kind"));
  if (isRefusal(kind)) return kind;
  const workload = await readLive(clusters, { ...target, kind, name: textAt(named, "name"), uid: "" });
  return isRefusal(workload) ? workload : { ...live, workload };
}

// Lists the pods of a workload or a label selector, with the person's rights.

import { at, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { targetCluster } from "../../../core/verbs/params.ts";
import { rolloutHash } from "../../../kubernetes/argo-rollout.ts";
import { readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { isRollout, readReferred } from "../../../kubernetes/live/rollouts.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";
import { isObject, type LogArgs, logLimits } from "./params.ts";

export interface ListedPods {
  readonly cluster: Cluster;
  readonly pods: readonly KubeObject[];
  /** There are pods beyond the limit. */
  readonly hasMore: boolean;
}

export async function listPods(clusters: Clusters, { target, selector }: LogArgs): Promise<ListedPods | Refusal> {
  const name = isObject(target)
    ? target.cluster
    : (targetCluster(target) ?? clusters.all().find(({ isDefault }) => isDefault)?.name);
  if (name === undefined) return refuse("bad-argument", "A selector needs one cluster.", "Add --cluster CLUSTER.");
  const cluster = requireCluster(clusters, name);
  if (isRefusal(cluster)) return cluster;
  if (!isObject(target)) return selectPods(cluster, target.kind === "namespace" ? target.namespace : null, [selector]);
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;
  if (target.kind.kind === "Pod")
    return selector === undefined
      ? { cluster, pods: [live.object], hasMore: false }
      : refuse("bad-argument", "logs takes a pod or a selector, not both.", "Leave one of them out.");
  // A Rollout may leave its selector to the Deployment in its workloadRef.
  const referred = at(live.object, "spec", "selector") === undefined ? await readReferred(clusters, live) : null;
  if (isRefusal(referred)) return referred;
  const labels = at((referred ?? live).object, "spec", "selector");
  const own = selectorText(target.kind.kind === "Service" ? { matchLabels: labels ?? {} } : labels);
  // An empty selector would match every pod.
  if (own === "") return { cluster, pods: [], hasMore: false };
  const listed = await selectPods(cluster, target.namespace, [own, selector]);
  if (isRefusal(listed) || !isRollout(target)) return listed;
  return { ...listed, pods: listed.pods.filter((pod) => belongsToRollout(pod, target)) };
}

async function selectPods(
  cluster: Cluster,
  namespace: string | null,
  selectors: readonly (string | undefined)[],
): Promise<ListedPods | Refusal> {
  const kind = await cluster.kindOf("pods");
  if (isRefusal(kind)) return kind;
  const labelSelector = selectors.filter(Boolean).join(",");
  const list = await cluster.list({ kind, namespace, labelSelector, limit: logLimits.pods });
  return isRefusal(list) ? list : { cluster, pods: list.items, hasMore: list.next !== undefined || list.remaining > 0 };
}

/** Checks the pod's owner, because a Rollout's selector also matches the pods of its Deployment and of Experiments. */
function belongsToRollout(pod: KubeObject, { name }: ObjectRef): boolean {
  const replicaSetName = `${name}-${textAt(pod, "metadata", "labels", rolloutHash)}`;
  return listAt(pod, "metadata", "ownerReferences").some((owner) => textAt(owner, "name") === replicaSetName);
}

// Reads a workload's pods, from the watch cache or from the cluster.

import { at, textAt } from "../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, PodSummary } from "../../core/ports/clusters.ts";
import type { PodFigures } from "../../core/records/after-change.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { podFigures, restartedSeconds } from "../../kubernetes/pod-figures.ts";
import { podState } from "../../kubernetes/pod-state.ts";
import { workloadOf } from "../../kubernetes/pod-workload.ts";
import { selectorText } from "../../kubernetes/selector.ts";
import type { Deps } from "../deps.ts";

export interface ListedPod extends PodSummary {
  readonly createdAt: number;
  /** Since when something is wrong with it. */
  readonly since: number;
}

const maxPages = 10;

/** Makes no call, and checks nobody's rights. null where the cache is cold or its watch is broken. */
export function cachedPods(
  { clusters, clock }: Pick<Deps, "clusters" | "clock">,
  object: ObjectRef,
): PodFigures | null {
  const overview = clusters.get(object.cluster)?.overview({ kind: "workload", object });
  if (overview?.live !== true || overview.eachPod === undefined) return null;
  // The bot may watch only some namespaces. In another one, the workload would seem to have no pods.
  const isWatched = overview.workloads.length > 0 || overview.eachPod.length > 0;
  return isWatched ? podFigures(overview.eachPod, clock.now()) : null;
}

export async function listPods(
  cluster: Cluster,
  { namespace, name, kind: { kind: workloadKind } }: ObjectRef,
  live: KubeObject,
): Promise<readonly ListedPod[] | Refusal> {
  const kind = await cluster.kindOf("pods");
  if (isRefusal(kind)) return kind;
  const labelSelector = selectorText(at(live, "spec", "selector"));
  const pods: ListedPod[] = [];
  let from: string | undefined;
  for (let page = 0; page < maxPages; page += 1) {
    const list = await cluster.list({ kind, namespace, labelSelector, limit: 500, ...(from && { from }) });
    if (isRefusal(list)) return list;
    pods.push(...list.items.filter((pod) => workloadOf(pod) === `${workloadKind}/${name}`).map(listed));
    from = list.next;
    if (from === undefined) return pods;
  }
  return refuse("busy", `${name} has too many pods to read.`, "");
}

function listed(pod: KubeObject): ListedPod {
  const { phase, ready, restarts, trouble } = podState(pod);
  const createdAt = Date.parse(textAt(pod, "metadata", "creationTimestamp")) || 0;
  const wrong = { reason: trouble?.reason ?? "", since: trouble?.since ?? createdAt };
  return { phase, ready, restarts, createdAt, restartedSeconds: restartedSeconds(pod), ...wrong };
}

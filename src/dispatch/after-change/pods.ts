// Reads a workload's pods for the check after a change: from the watch cache, or from the cluster with their health.

import { at, textAt } from "../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, ListQuery, Overview } from "../../core/ports/clusters.ts";
import type { PodFigures } from "../../core/records/after-change.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { judgeHealth } from "../../kubernetes/health/judge.ts";
import { podFigures } from "../../kubernetes/pod-figures.ts";
import { podWorkloadKey } from "../../kubernetes/pod-workload.ts";
import { selectorText } from "../../kubernetes/selectors/text.ts";
import type { Deps } from "../deps.ts";
import type { PodsNow } from "./signs.ts";

type Caches = Pick<Deps, "clusters" | "clock">;

const maxPages = 10;

/** Makes no call, and checks nobody's rights. null where the cache is cold or its watch is broken. */
export function cachedOverview({ clusters }: Caches, object: ObjectRef): Overview | null {
  const overview = clusters.get(object.cluster)?.overview({ kind: "workload", object });
  if (overview?.live !== true || overview.eachPod === undefined) return null;
  // The bot may watch only some namespaces. In another one, the workload would seem to have no pods.
  return overview.workloads.length > 0 || overview.eachPod.length > 0 ? overview : null;
}

export function cachedPods(deps: Caches, object: ObjectRef): PodFigures | null {
  const pods = cachedOverview(deps, object)?.eachPod;
  return pods === undefined ? null : podFigures(pods, deps.clock.now());
}

export type PodsRead = Pick<PodsNow, "health" | "pods" | "events">;

export async function readPods(
  deps: Caches,
  cluster: Cluster,
  { object, live }: { readonly object: ObjectRef; readonly live: KubeObject },
): Promise<PodsRead | Refusal> {
  const { namespace, name, kind } = object;
  const labelSelector = selectorText(at(live, "spec", "selector"));
  const [listed, warnings] = await Promise.all([
    listAll(cluster, "pods", { namespace, labelSelector }),
    listAll(cluster, "events", { namespace, fieldSelector: "type=Warning,involvedObject.kind=Pod" }),
  ]);
  if (isRefusal(listed)) return listed;
  const pods = listed.filter((pod) => podWorkloadKey(pod) === `${kind.kind}/${name}`);
  // A person who may not read events still gets a verdict, from the pods' status and the watch.
  const events = (isRefusal(warnings) ? [] : warnings).filter((event) =>
    textAt(event, "involvedObject", "name").startsWith(name.slice(0, 50)),
  );
  const watched = cachedOverview(deps, object)?.pasts ?? [];
  const workload = { ...live, kind: kind.kind };
  return { pods, events, health: judgeHealth({ workload, pods, events, watched, now: deps.clock.now() }) };
}

export async function listAll(
  cluster: Cluster,
  resource: string,
  query: Omit<ListQuery, "kind" | "limit">,
): Promise<readonly KubeObject[] | Refusal> {
  const kind = await cluster.kindOf(resource);
  if (isRefusal(kind)) return kind;
  const items: KubeObject[] = [];
  let from: string | undefined;
  for (let page = 0; page < maxPages; page += 1) {
    const list = await cluster.list({ ...query, kind, limit: 500, ...(from && { from }) });
    if (isRefusal(list)) return list;
    items.push(...list.items);
    from = list.next;
    if (from === undefined) return items;
  }
  return refuse("busy", `There are too many ${resource} to read.`, "");
}

// Lists the running pods of a workload, and says whether they all have its present template.

import { rolloutBlocker } from "../../../changes/drafts/rollout.ts";
import type { StalePods } from "../../../changes/history/returns.ts";
import { at, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { hasEnded } from "../../../kubernetes/config-maps/pod-owners.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";

export async function listPods(cluster: Cluster, { ref, object }: Live): Promise<readonly KubeObject[] | Refusal> {
  if (ref.kind.kind === "Pod") return [object];
  const list = await createLister(cluster, ref.namespace);
  if (isRefusal(list)) return list;
  // A Rollout may take its selector from its `workloadRef`.
  const labelSelector = textAt(object, "status", "selector") || selectorText(at(object, "spec", "selector"));
  const { items, gaps } = await list("pods.", { labelSelector });
  if (gaps.length > 0) return refuse("not-confirmed", `The bot can't tell what the pods run. Not read: ${gaps[0]}`, "");
  return items.map((pod) => pod.object).filter((pod) => !hasEnded(pod));
}

/** The pods need not be ready: one that crashes without the temporary value does not run it. */
export function hasOnlyNewPods({ kind, metadata, spec, status }: KubeObject): boolean {
  const updated = numberAt(status, 0, kind === "DaemonSet" ? "updatedNumberScheduled" : "updatedReplicas");
  const all = numberAt(status, 0, kind === "DaemonSet" ? "currentNumberScheduled" : "replicas");
  // A Rollout writes its generation as a text.
  const isObserved = Number(at(status, "observedGeneration") ?? 0) >= numberAt(metadata, 0, "generation");
  return isObserved && updated >= all && textAt(status, "restartedAt") >= textAt(spec, "restartAt");
}

/** For a workload whose template has changed, and which still has older pods. */
export function explainOldPods(workload: KubeObject): Pick<StalePods, "needs" | "why"> {
  const blocker = rolloutBlocker(workload);
  return blocker === null ? { needs: "rollout", why: "Its rollout has not ended." } : { needs: "person", why: blocker };
}

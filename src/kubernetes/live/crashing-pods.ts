// Lists a workload's pods, and tells those that crash or can't start.

import { at, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { podState } from "../pod-state.ts";
import { selectorText } from "../selectors/text.ts";
import type { Live } from "./live.ts";

/** Leaves out pods that are being deleted or have ended, such as evicted ones. */
export async function runningPods(cluster: Cluster, { ref, object }: Live): Promise<readonly KubeObject[] | Refusal> {
  const kind = await cluster.kindOf("pods");
  if (isRefusal(kind)) return kind;
  const labelSelector = selectorText(at(object, "spec", "selector"));
  const list = await cluster.list({ kind, namespace: ref.namespace, labelSelector, limit: 500 });
  if (isRefusal(list)) return list;
  return list.items.filter(
    (pod) =>
      textAt(pod, "metadata", "deletionTimestamp") === "" && ["Pending", "Running"].includes(podState(pod).phase),
  );
}

/** Returns a reason such as `CrashLoopBackOff`, or null for a pod that is ready or may only be starting. */
export function crashReason(pod: KubeObject): string | null {
  const { trouble } = podState(pod);
  return trouble?.graceMs === 0 ? trouble.reason : null;
}

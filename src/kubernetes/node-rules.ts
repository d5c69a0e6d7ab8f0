// Checks whether a pod may be scheduled on a node, by the node's labels, taints and cordon.
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../core/json/json.ts";
import { type KubeObject, labelsOf } from "../core/kube/kube.ts";
import { selectorMatches } from "./selectors/matches.ts";

export const isCordoned = (node: KubeObject): boolean => at(node, "spec", "unschedulable") === true;

/** True if the node matches the pod's node selector and required node affinity. */
export function selectsNode(pod: KubeObject, node: KubeObject): boolean {
  const labels = labelsOf(node);
  if (!selectorMatches({ matchLabels: mapAt(pod, "spec", "nodeSelector") }, labels)) return false;
  const required = at(pod, "spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
  const fields = { "metadata.name": textAt(node, "metadata", "name") };
  return (
    !isJsonObject(required) ||
    listAt(required, "nodeSelectorTerms").some(
      (term) =>
        selectorMatches({ matchExpressions: listAt(term, "matchExpressions") }, labels) &&
        selectorMatches({ matchExpressions: listAt(term, "matchFields") }, fields),
    )
  );
}

/** Returns the taints that keep the pod off the node, except the taint of a cordon. */
export const untoleratedTaints = (pod: KubeObject, node: KubeObject): readonly Json[] =>
  listAt(node, "spec", "taints").filter(
    (taint) =>
      /^No(Schedule|Execute)$/.test(textAt(taint, "effect")) &&
      textAt(taint, "key") !== "node.kubernetes.io/unschedulable" &&
      !listAt(pod, "spec", "tolerations").some((toleration) => tolerates(toleration, taint)),
  );

/** Follows Toleration.ToleratesTaint in k8s.io/api core/v1. */
function tolerates(toleration: Json, taint: Json): boolean {
  const [effect, key] = [textAt(toleration, "effect"), textAt(toleration, "key")];
  if (effect !== "" && effect !== textAt(taint, "effect")) return false;
  if (key !== "" && key !== textAt(taint, "key")) return false;
  return textAt(toleration, "operator") === "Exists" || textAt(toleration, "value") === textAt(taint, "value");
}

/** Formats a taint as kubectl does: `dedicated=gpu:NoSchedule`. */
export function taintText(taint: Json): string {
  const value = textAt(taint, "value");
  return `${textAt(taint, "key")}${value === "" ? "" : `=${value}`}:${textAt(taint, "effect")}`;
}

/** True for the taints that Kubernetes sets on an unhealthy node. */
export const isUnhealthyNodeTaint = (taint: Json): boolean =>
  /^node\.kubernetes\.io\/(not-ready|unreachable|(memory|disk|pid)-pressure|network-unavailable|out-of-service)$/.test(
    textAt(taint, "key"),
  );

/** Returns the largest allocatable amount of a resource on any node; null if no node was read. */
export const maxAllocatable = (
  nodes: readonly KubeObject[],
  parseAmount: (text: string) => number,
  resource: string,
) =>
  nodes.length === 0
    ? null
    : Math.max(...nodes.map((node) => parseAmount(textAt(node, "status", "allocatable", resource) || "0")));

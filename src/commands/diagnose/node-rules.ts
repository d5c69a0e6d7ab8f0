// Whether a node is one that a pod may go to: its labels, taints and cordon.
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../core/kube/kube.ts";
import { selectorMatches } from "../../kubernetes/selector.ts";

export const isCordoned = (node: KubeObject): boolean => at(node, "spec", "unschedulable") === true;

/** The pod's node selector and required node affinity ask for such a node. */
export function asksFor(pod: KubeObject, node: KubeObject): boolean {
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

/** Taints that keep the pod away, without that of a cordon. */
export const untolerated = (pod: KubeObject, node: KubeObject): readonly Json[] =>
  listAt(node, "spec", "taints").filter(
    (taint) =>
      /^No(Schedule|Execute)$/.test(textAt(taint, "effect")) &&
      textAt(taint, "key") !== "node.kubernetes.io/unschedulable" &&
      !listAt(pod, "spec", "tolerations").some((one) => tolerates(one, taint)),
  );

/** k8s.io/api core/v1, Toleration.ToleratesTaint. */
function tolerates(toleration: Json, taint: Json): boolean {
  const [effect, key] = [textAt(toleration, "effect"), textAt(toleration, "key")];
  if (effect !== "" && effect !== textAt(taint, "effect")) return false;
  if (key !== "" && key !== textAt(taint, "key")) return false;
  return textAt(toleration, "operator") === "Exists" || textAt(toleration, "value") === textAt(taint, "value");
}

/** As kubectl writes it: `dedicated=gpu:NoSchedule`. */
export function taintText(taint: Json): string {
  const value = textAt(taint, "value");
  return `${textAt(taint, "key")}${value === "" ? "" : `=${value}`}:${textAt(taint, "effect")}`;
}

/** Set by Kubernetes where a node is in trouble of its own. */
export const isOfTrouble = (taint: Json): boolean =>
  /^node\.kubernetes\.io\/(not-ready|unreachable|(memory|disk|pid)-pressure|network-unavailable|out-of-service)$/.test(
    textAt(taint, "key"),
  );

/** The most of a resource that any node has for pods; null where no node was read. */
export const largest = (nodes: readonly KubeObject[], amountIn: (text: string) => number, resource: string) =>
  nodes.length === 0
    ? null
    : Math.max(...nodes.map((node) => amountIn(textAt(node, "status", "allocatable", resource) || "0")));

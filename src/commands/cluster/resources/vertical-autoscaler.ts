// Refuses an edit of a request or a limit that a VerticalPodAutoscaler replaces in every new pod.
// Source: kubernetes/autoscaler, vertical-pod-autoscaler/pkg/apis/autoscaling.k8s.io/v1/types.go.

import { at, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { typedName } from "../../../core/kube/kube.ts";
import type { FieldPath } from "../../../core/records/edit.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { splitPath } from "./wanted.ts";

/** Whether an autoscaler's reference, such as its `targetRef`, names this workload of its namespace. */
export const isTargetOf = (autoscaler: JsonObject, field: string, workload: JsonObject): boolean =>
  textAt(autoscaler, "spec", field, "kind") === textAt(workload, "kind") &&
  textAt(autoscaler, "spec", field, "name") === textAt(workload, "metadata", "name") &&
  textAt(autoscaler, "metadata", "namespace") === textAt(workload, "metadata", "namespace");

/** Every mode but `Off` sets the values of a new pod, `Initial` too. No mode touches init containers. */
function setsField(autoscaler: JsonObject, path: FieldPath): boolean {
  const { container, bound, resource } = splitPath(path);
  if (textAt(autoscaler, "spec", "updatePolicy", "updateMode") === "Off" || path.includes("initContainers"))
    return false;
  const policies = listAt(autoscaler, "spec", "resourcePolicy", "containerPolicies");
  const [policy] = [container, "*"].flatMap((name) => policies.filter((one) => textAt(one, "containerName") === name));
  const controlled = at(policy, "controlledResources") ?? ["cpu", "memory"];
  if (textAt(policy, "mode") === "Off" || !listAt(controlled).includes(resource)) return false;
  return bound === "requests" || textAt(policy, "controlledValues") !== "RequestsOnly";
}

/** The autoscaler that sets one of these fields of the workload. Each path ends as in `resources.limits.memory`. */
export const findVerticalAutoscaler = (
  autoscalers: readonly JsonObject[],
  workload: JsonObject,
  paths: readonly FieldPath[],
): JsonObject | undefined =>
  autoscalers.find((one) => isTargetOf(one, "targetRef", workload) && paths.some((path) => setsField(one, path)));

/** `workloads` are those that run the template: the target, and a Rollout or the Deployment that it refers to. */
export function checkVerticalAutoscalers(
  autoscalers: readonly Live[],
  workloads: readonly Live[],
  paths: readonly FieldPath[],
): Refusal | null {
  for (const { object, ref } of autoscalers) {
    const isOurs = workloads.some((workload) => isTargetOf(object, "targetRef", workload.object));
    const path = isOurs ? paths.find((one) => setsField(object, one)) : undefined;
    if (path === undefined) continue;
    const { container, bound, resource } = splitPath(path);
    const way =
      bound === "requests"
        ? "Set minAllowed or maxAllowed in its resourcePolicy"
        : "It keeps each limit in proportion to its request. Raise minAllowed in its resourcePolicy, or set controlledValues: RequestsOnly there";
    return refuse(
      "operator-owns",
      `VerticalPodAutoscaler ${ref.name} sets the ${resource} ${bound.slice(0, -1)} of container ${container} in every new pod.`,
      `${way}, with \`/ops apply\`. See it: \`/ops describe ${typedName(ref)}\``,
    );
  }
  return null;
}

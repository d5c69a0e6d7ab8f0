// Chooses the goal for a pod template change: a finished rollout, unless Kubernetes will not roll it out.
import { at, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Draft } from "../../core/records/plan.ts";

/** Returns the goals, and notes for approvers if the change alone does not replace all pods. */
export function rolloutGoalsAndNotes(object: KubeObject, ref: ObjectRef): Pick<Draft, "goals" | "notes"> {
  const why = rolloutBlocker(object);
  if (why === null) return { goals: [{ kind: "rollout", object: ref }], notes: stuckNotes(object) };
  return {
    goals: [{ kind: "present", object: ref }],
    notes: [`${why} The change is saved, but nobody watches its effect.`],
  };
}

/** Why the workload's controller replaces no pod for now, or null. */
export function rolloutBlocker(object: KubeObject): string | null {
  if (at(object, "spec", "paused") === true) return "The rollout is paused: pods change after it is resumed.";
  if (textAt(object, "spec", "updateStrategy", "type") === "OnDelete")
    return "The update strategy is OnDelete: a pod changes only when it is deleted.";
  const partition = numberAt(object, 0, "spec", "updateStrategy", "rollingUpdate", "partition");
  const coversAllPods = partition > 0 && partition >= numberAt(object, 1, "spec", "replicas");
  return coversAllPods ? `The update strategy has partition ${partition}, so no pod changes.` : null;
}

/**
 * Warns that an ordered StatefulSet waits for a broken pod to become ready before it replaces it, even if the change
 * would fix the pod (kubernetes.io/docs/concepts/workloads/controllers/statefulset, "Forced rollback").
 */
function stuckNotes(object: KubeObject): readonly string[] {
  const isOrdered =
    textAt(object, "kind") === "StatefulSet" && textAt(object, "spec", "podManagementPolicy") !== "Parallel";
  // Count only existing pods. Those not yet created are not broken.
  const missing = numberAt(object, 0, "status", "replicas") - numberAt(object, 0, "status", "readyReplicas");
  if (!isOrdered || missing <= 0) return [];
  const pods = missing === 1 ? "A pod is" : `${missing} pods are`;
  return [
    `${pods} not ready. A StatefulSet replaces a broken pod only after you delete it. This card will show a button for that.`,
  ];
}

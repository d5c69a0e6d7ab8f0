// Finds pods that no scheduler considers, because of a scheduling gate or a missing scheduler.

import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { findCondition } from "../../kubernetes/find-condition.ts";
import { isActivePod } from "../../kubernetes/health/containers.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import type { Cause } from "../cause.ts";
import { faultFields } from "../finding.ts";
import { formatPodCount, groupPodsBySymptom, workloadFindingFields } from "../pod-groups.ts";
import type { Snapshot } from "../snapshot.ts";
import { schedulingGraceMs } from "../unscheduled.ts";

const gated: Cause = {
  slug: "scheduling-gated",
  layer: "pod",
  means: "Pods wait because a scheduling gate holds them back. Whoever set the gate has to remove it.",
  shownBy: "The reason SchedulingGated in the pod's status, and the names in spec.schedulingGates.",
  fix: "See why the controller that set the gate, such as a job queue, does not let the pods go.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const since = pendingSince(snapshot, pod);
      const condition = findCondition(pod, "PodScheduled");
      if (since === null || textAt(condition, "reason") !== "SchedulingGated") return null;
      const gates = listAt(pod, "spec", "schedulingGates").map((gate) => textAt(gate, "name"));
      return { key: gates.join(" "), since, gates, said: textAt(condition, "message") };
    }).map((group) => {
      const gates = group.sign.gates.join(", ");
      return {
        ...workloadFindingFields(group),
        ...faultFields(`${formatPodCount(snapshot, group)} can't get a node`, `the scheduling gate ${gates} is closed`),
        evidence: [{ message: `${group.sign.said || "SchedulingGated"}.`, weight: 85 }],
        next: [{ kind: "edit", message: `See why the controller that set ${gates} does not remove it.` }],
      };
    }),
};

const noScheduler: Cause = {
  slug: "no-scheduler",
  layer: "pod",
  means: "Pods wait because no scheduler looks at them: the one that they name does not run.",
  shownBy: "Pods without a node and without a word of a scheduler in their status.",
  fix: "See whether the scheduler runs, and whether spec.schedulerName is right.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const since = pendingSince(snapshot, pod);
      if (since === null || findCondition(pod, "PodScheduled") !== undefined) return null;
      const name = textAt(pod, "spec", "schedulerName") || "default-scheduler";
      return { key: name, since, name };
    }).map((group) => {
      const { name } = group.sign;
      return {
        ...workloadFindingFields(group),
        ...faultFields(`${formatPodCount(snapshot, group)} can't get a node`, `the scheduler ${name} does not answer`),
        evidence: [{ message: "The status has no word of a scheduler.", weight: 80 }],
        next: [
          {
            kind: "edit",
            message:
              name === "default-scheduler"
                ? "See whether kube-scheduler runs."
                : `See whether ${name} runs, or correct schedulerName in the pod template.`,
          },
        ],
      };
    }),
};

/** Returns since when a pod has waited for a node; null if it has a node or was only just created. */
function pendingSince(snapshot: Snapshot, pod: KubeObject): number | null {
  const since = momentAt(pod, "metadata", "creationTimestamp");
  const isPending =
    isActivePod(pod) && textAt(pod, "status", "phase") === "Pending" && textAt(pod, "spec", "nodeName") === "";
  return isPending && since !== null && snapshot.at - since > schedulingGraceMs ? since : null;
}

export const notScheduledCauses: readonly Cause[] = [gated, noScheduler];

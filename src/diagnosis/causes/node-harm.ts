// Lists the pods that a node's problem affects.

import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isTrue } from "../../kubernetes/find-condition.ts";
import { changedAt } from "../../kubernetes/health/conditions.ts";
import { isActivePod } from "../../kubernetes/health/containers.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { isUnhealthyNodeTaint, selectsNode, untoleratedTaints } from "../../kubernetes/node-rules.ts";
import { nameOf, type ObjectName } from "../object-names.ts";
import { lacksReadyPods } from "../pod-groups.ts";
import type { Snapshot } from "../snapshot.ts";
import { findUnscheduled } from "../unscheduled.ts";

/** Clocks differ, and conditions are written one after the other. */
const toleranceMs = 2 * minuteMs;

/**
 * Returns pending pods that could run on the node if it were healthy, and pods that it evicted. With `stopsPods`, also
 * returns pods that became unready with it. A pod that failed earlier has a cause of its own.
 */
export function podsAffectedByNode(
  snapshot: Snapshot,
  node: KubeObject,
  since: number | null,
  stopsPods: boolean,
): readonly ObjectName[] {
  const name = textAt(node, "metadata", "name");
  const isAfterOnset = (moment: number | null): boolean => moment !== null && moment >= (since ?? 0) - toleranceMs;
  return snapshot
    .all("Pod")
    .filter((pod) => {
      if (textAt(pod, "spec", "nodeName") !== name) {
        const taints = untoleratedTaints(pod, node);
        return (
          taints.length > 0 &&
          taints.every(isUnhealthyNodeTaint) &&
          selectsNode(pod, node) &&
          findUnscheduled(snapshot, pod) !== null
        );
      }
      const readyChangedAt = changedAt(pod, "Ready");
      if (textAt(pod, "status", "reason") === "Evicted")
        return (
          lacksReadyPods(snapshot.workload(pod)) && isAfterOnset(changedAt(pod, "DisruptionTarget") ?? readyChangedAt)
        );
      if (!stopsPods) return false;
      const deletedAt = momentAt(pod, "metadata", "deletionTimestamp");
      return deletedAt === null
        ? isActivePod(pod) && !isTrue(pod, "Ready") && isAfterOnset(readyChangedAt)
        : snapshot.at > deletedAt;
    })
    .map(nameOf);
}

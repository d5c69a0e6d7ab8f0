// Finds pods that the scheduler can't place, with one cause for each barrier.

import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { distinctBy } from "../../core/lists.ts";
import { autoscalerEvent, eventReporter, ordersNode } from "../../kubernetes/health/starting.ts";
import { workloadState } from "../../kubernetes/health/workload-status.ts";
import { isUnhealthyNodeTaint, selectsNode, taintText, untoleratedTaints } from "../../kubernetes/node-rules.ts";
import { redactAndShorten } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { type Evidence, faultFields, type NextStep } from "../finding.ts";
import { nameOf } from "../object-names.ts";
import { formatPodCount, groupPodsBySymptom, type PodGroup, workloadFindingFields } from "../pod-groups.ts";
import { findBlamedRelease, isReady, pickTemplateFields, rollbackSteps, type TemplateFieldPicker } from "../release.ts";
import { fitNodeSteps } from "../resource-steps.ts";
import type { Obstacle } from "../scheduler-message.ts";
import { couldHostPod, obstacleDetail, pinnedNodeName, requestEvidence } from "../scheduling-details.ts";
import type { Snapshot } from "../snapshot.ts";
import { findUnscheduled, insufficientResource, suitableCordonedNodes, type UnscheduledPod } from "../unscheduled.ts";
import { type SchedulingBarrier, schedulingBarriers } from "./barriers.ts";

export const unschedulableCauses: readonly Cause[] = schedulingBarriers.map((barrier) => ({
  slug: barrier.slug,
  layer: "pod",
  means: barrier.means,
  shownBy: "The scheduler's own words in the pod's status, with the number of nodes.",
  fix: barrier.fix,
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const found = findUnscheduled(snapshot, pod);
      return found !== null && schedulingBarriers.find((candidate) => matchesBarrier(candidate, found)) === barrier
        ? found
        : null;
    }).map((group) => buildFinding(snapshot, barrier, group)),
}));

const matchesBarrier = ({ obstacle, resource }: SchedulingBarrier, found: UnscheduledPod): boolean =>
  (obstacle === null || obstacle === found.obstacle) &&
  (resource === undefined || resource === insufficientResource(found.exclusion));

const placementFields = ["nodeSelector", "affinity", "tolerations", "topologySpreadConstraints", "runtimeClassName"];

/** Returns the template fields that a release must have changed to be the reason for an obstacle. */
function fieldsForObstacle(obstacle: Obstacle): TemplateFieldPicker | undefined {
  if (obstacle === "other") return undefined;
  if (obstacle === "room")
    return pickTemplateFields([...placementFields, "resources", "priorityClassName"], ["resources"]);
  if (obstacle === "port") return pickTemplateFields([...placementFields, "hostNetwork"], ["ports"]);
  return pickTemplateFields(
    ["attachments", "place", "claim", "exclusive"].includes(obstacle)
      ? [...placementFields, "volumes"]
      : placementFields,
  );
}

/** Returns a node autoscaler's events about the pod. If there is an autoscaler, nobody adds nodes by hand. */
function autoscalerEvidence(
  snapshot: Snapshot,
  pod: KubeObject,
): { evidence: readonly Evidence[]; next: readonly NextStep[] } {
  const event = autoscalerEvent(snapshot, pod);
  if (event === undefined) return { evidence: [], next: [] };
  const reporter = eventReporter(event) || "The node autoscaler";
  const message = ordersNode(event)
    ? `${reporter} has ordered a node, and it has not come. See the cloud's quotas and capacity, and its log.`
    : `${reporter} adds no node. Lift the limit that it names, or change the pods to fit its node groups.`;
  return {
    evidence: [{ message: `${reporter} says: ${redactAndShorten(textAt(event, "message"), 400)}`, weight: 5 }],
    next: [{ kind: "edit", message }],
  };
}

/** A rolling update starts a new pod before it stops an old one, and the old one may be the obstacle. */
function surgeSteps(snapshot: Snapshot, { workload, pods, sign }: PodGroup<UnscheduledPod>): readonly NextStep[] {
  if (workload.kind !== "Deployment" || !["port", "neighbours", "room"].includes(sign.obstacle)) return [];
  const sets = new Set(pods.map(snapshot.controller));
  const oldReadyPods = snapshot.pods(workload).filter((pod) => isReady(pod) && !sets.has(snapshot.controller(pod)));
  return oldReadyPods.length < workloadState(workload).desired
    ? []
    : [
        {
          kind: "edit",
          message: "All pods of the old revision still hold their places. To end one first, set maxUnavailable: 1.",
        },
      ];
}

function buildFinding(snapshot: Snapshot, barrier: SchedulingBarrier, group: PodGroup<UnscheduledPod>) {
  const { reported, exclusion, nodes, obstacle } = group.sign;
  const pod = group.pods[0] ?? group.workload;
  const release = findBlamedRelease(snapshot, group, fieldsForObstacle(obstacle));
  const [detail, autoscaler] = [obstacleDetail(snapshot, pod, group.sign), autoscalerEvidence(snapshot, pod)];
  const pinned = group.pods.map(pinnedNodeName).filter((name) => name !== "");
  const cordoned = suitableCordonedNodes(snapshot, pod);
  const taints = blockingTaints(snapshot, pod);
  const names = cordoned.map((node) => textAt(node, "metadata", "name"));
  const reason = barrier.describe({
    where: pinned.length > 0 ? [...new Set(pinned)].slice(0, 3).join(", ") : formatExcluded(exclusion.nodes, nodes),
    resource: insufficientResource(exclusion),
    cordoned: names.length === 0 ? "" : `${names.slice(0, 3).join(", ")} ${names.length === 1 ? "is" : "are"} cordoned`,
    taint: taints.map(taintText).slice(0, 2).join(", "),
  });
  const worthUncordoning = cordoned.filter((node) =>
    couldHostPod(snapshot, pod, node, insufficientResource(exclusion)),
  );
  const uncordon = worthUncordoning.slice(0, 2).map((node): NextStep => {
    const on = nameOf(node);
    return { kind: "run", label: `Uncordon ${on.name}`, verb: "uncordon", on };
  });
  const requests =
    insufficientResource(exclusion) === "" ? [] : requestEvidence(snapshot, pod, insufficientResource(exclusion));
  return {
    ...workloadFindingFields(group),
    ...(release === null && ["room", "cordon"].includes(obstacle) && { origin: `nodes ${group.sign.key.trim()}` }),
    ...faultFields(
      `${formatPodCount(snapshot, group)} can't get a node`,
      `${reason}${detail === "" ? "" : ` (${redactAndShorten(detail, 240)})`}`,
    ),
    evidence: [
      { message: reported, weight: barrier.weight },
      ...autoscaler.evidence,
      ...requests,
      ...(names.length === 0 || obstacle === "cordon"
        ? []
        : [{ message: `Cordoned, so they take no pods: ${names.join(", ")}.`, weight: 5 }]),
      ...(release?.evidence ?? []),
    ],
    next: [
      ...rollbackSteps(release, group.workload),
      ...(["cordon", "room", "place", "spread", "neighbours"].includes(obstacle) ? uncordon : []),
      ...fitNodeSteps({ snapshot, workload: group.workload, byHand: "" }, pod, insufficientResource(exclusion)),
      ...autoscaler.next,
      ...surgeSteps(snapshot, group),
      {
        kind: "edit" as const,
        message: barrier.edit(insufficientResource(exclusion)),
        ...tolerationSnippet(obstacle, taints),
      },
    ],
  };
}

const formatExcluded = (excluded: number, total: number): string =>
  total === 0
    ? "any node"
    : excluded < total
      ? `${excluded} of ${total} nodes`
      : total === 1
        ? "the only node"
        : `all ${total} nodes`;

/**
 * Returns the taints that keep the pod from the nodes that it selects. Those of unhealthy nodes and of the control
 * plane count only if there are no others.
 */
function blockingTaints(snapshot: Snapshot, pod: KubeObject) {
  const found = snapshot
    .all("Node")
    .filter((node) => selectsNode(pod, node))
    .flatMap((node) => untoleratedTaints(pod, node));
  const customTaints = found.filter(
    (taint) => !isUnhealthyNodeTaint(taint) && !/control-plane|master/.test(textAt(taint, "key")),
  );
  const chosen = customTaints.length > 0 ? customTaints : found;
  return distinctBy(chosen, taintText);
}

function tolerationSnippet(obstacle: string, taints: ReturnType<typeof blockingTaints>): { readonly paste?: string } {
  const [taint] = taints;
  if (obstacle !== "taint" || taint === undefined || isUnhealthyNodeTaint(taint)) return {};
  const value = textAt(taint, "value");
  const operator = value === "" ? "    operator: Exists" : `    operator: Equal\n    value: ${JSON.stringify(value)}`;
  return {
    paste: `tolerations:\n  - key: ${textAt(taint, "key")}\n${operator}\n    effect: ${textAt(taint, "effect")}`,
  };
}

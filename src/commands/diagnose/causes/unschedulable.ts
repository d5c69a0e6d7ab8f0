// Finds pods that the scheduler can't place, with one cause for each barrier.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { autoscalerEvent, ordersNode, reporterOf } from "../../../kubernetes/health/starting.ts";
import { workloadState } from "../../../kubernetes/health/workload-status.ts";
import { brief } from "../brief.ts";
import type { Cause } from "../cause.ts";
import type { Evidence, Next } from "../finding.ts";
import { nameOf } from "../named.ts";
import { isUnhealthyNodeTaint, selectsNode, taintText, untolerated } from "../node-rules.ts";
import { formatPodCount, type Group, groupPodsBySymptom, onWorkload } from "../pod-groups.ts";
import { type DependsOn, fieldsOf, isReady, releaseBehind, rollbackSteps } from "../release.ts";
import type { Obstacle } from "../scheduler-message.ts";
import { couldTake, detailOf, pinnedNodeOf, requestOf } from "../scheduling-details.ts";
import { cordonedFor, resourceIn, type Unscheduled, unscheduledOf } from "../unscheduled.ts";
import type { World } from "../world.ts";
import { type Barrier, barriers } from "./barriers.ts";

export const unschedulable: readonly Cause[] = barriers.map((barrier) => ({
  slug: barrier.slug,
  layer: "pod",
  means: barrier.means,
  shownBy: "The scheduler's own words in the pod's status, with the number of nodes.",
  fix: barrier.fix,
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      const found = unscheduledOf(world, pod);
      return found !== null && barriers.find((one) => isBehind(one, found)) === barrier ? found : null;
    }).map((group) => findingOf(world, barrier, group)),
}));

const isBehind = ({ obstacle, resource }: Barrier, found: Unscheduled): boolean =>
  (obstacle === null || obstacle === found.obstacle) &&
  (resource === undefined || resource === resourceIn(found.exclusion));

const placing = ["nodeSelector", "affinity", "tolerations", "topologySpreadConstraints", "runtimeClassName"];

/** The template fields that a release must have changed to be the reason for an obstacle. */
function dependsOn(obstacle: Obstacle): DependsOn | undefined {
  if (obstacle === "other") return undefined;
  if (obstacle === "room") return fieldsOf([...placing, "resources", "priorityClassName"], ["resources"]);
  if (obstacle === "port") return fieldsOf([...placing, "hostNetwork"], ["ports"]);
  return fieldsOf(
    ["attachments", "place", "claim", "exclusive"].includes(obstacle) ? [...placing, "volumes"] : placing,
  );
}

/** Returns a node autoscaler's events about the pod. If there is an autoscaler, nobody adds nodes by hand. */
function ofAutoscaler(world: World, pod: KubeObject): { evidence: readonly Evidence[]; next: readonly Next[] } {
  const event = autoscalerEvent(world, pod);
  if (event === undefined) return { evidence: [], next: [] };
  const who = reporterOf(event) || "The node autoscaler";
  const says = ordersNode(event)
    ? `${who} has ordered a node, and it has not come. See the cloud's quotas and capacity, and its log.`
    : `${who} adds no node. Lift the limit that it names, or change the pods to fit its node groups.`;
  return {
    evidence: [{ says: `${who} says: ${brief(textAt(event, "message"), 400)}`, weight: 5 }],
    next: [{ kind: "edit", says }],
  };
}

/** A rolling update starts a new pod before it stops an old one, and the old one may be the obstacle. */
function ofSurge(world: World, { workload, pods, sign }: Group<Unscheduled>): readonly Next[] {
  if (workload.kind !== "Deployment" || !["port", "neighbours", "room"].includes(sign.obstacle)) return [];
  const sets = new Set(pods.map(world.controller));
  const older = world.pods(workload).filter((pod) => isReady(pod) && !sets.has(world.controller(pod)));
  return older.length < workloadState(workload).desired
    ? []
    : [
        {
          kind: "edit",
          says: "All pods of the old release still hold their places. To end one first, set maxUnavailable: 1.",
        },
      ];
}

function findingOf(world: World, barrier: Barrier, group: Group<Unscheduled>) {
  const { said, exclusion, nodes, obstacle } = group.sign;
  const pod = group.pods[0] ?? group.workload;
  const release = releaseBehind(world, group, dependsOn(obstacle));
  const [detail, scaler] = [detailOf(world, pod, group.sign), ofAutoscaler(world, pod)];
  const pinned = group.pods.map(pinnedNodeOf).filter((name) => name !== "");
  const cordoned = cordonedFor(world, pod);
  const taints = taintsFor(world, pod);
  const names = cordoned.map((node) => textAt(node, "metadata", "name"));
  const what = barrier.says({
    where: pinned.length > 0 ? [...new Set(pinned)].slice(0, 3).join(", ") : whereOf(exclusion.nodes, nodes),
    resource: resourceIn(exclusion),
    cordoned: names.length === 0 ? "" : `${names.slice(0, 3).join(", ")} ${names.length === 1 ? "is" : "are"} cordoned`,
    taint: taints.map(taintText).slice(0, 2).join(", "),
  });
  const helpful = cordoned.filter((node) => couldTake(world, pod, node, resourceIn(exclusion)));
  const uncordon = helpful.slice(0, 2).map((node): Next => {
    const on = nameOf(node);
    return { kind: "run", label: `Uncordon ${on.name}`, verb: "uncordon", on };
  });
  const asked = resourceIn(exclusion) === "" ? [] : requestOf(world, pod, resourceIn(exclusion));
  return {
    ...onWorkload(group),
    ...(release === null && ["room", "cordon"].includes(obstacle) && { origin: `nodes ${group.sign.key.trim()}` }),
    says: `${formatPodCount(world, group)} can't get a node: ${what}${detail === "" ? "" : ` (${brief(detail, 240)})`}`,
    evidence: [
      { says: said, weight: barrier.weight },
      ...scaler.evidence,
      ...asked,
      ...(names.length === 0 || obstacle === "cordon"
        ? []
        : [{ says: `Cordoned, so they take no pods: ${names.join(", ")}.`, weight: 5 }]),
      ...(release?.evidence ?? []),
    ],
    next: [
      ...rollbackSteps(release, group.workload),
      ...(["cordon", "room", "place", "spread", "neighbours"].includes(obstacle) ? uncordon : []),
      ...scaler.next,
      ...ofSurge(world, group),
      { kind: "edit" as const, says: barrier.edit(resourceIn(exclusion)), ...tolerationsFor(obstacle, taints) },
    ],
  };
}

const whereOf = (excluded: number, all: number): string =>
  all === 0
    ? "any node"
    : excluded < all
      ? `${excluded} of ${all} nodes`
      : all === 1
        ? "the only node"
        : `all ${all} nodes`;

/**
 * Returns the taints that keep the pod from the nodes that it selects. Those of unhealthy nodes and of the control
 * plane count only if there are no others.
 */
function taintsFor(world: World, pod: KubeObject) {
  const found = world
    .all("Node")
    .filter((node) => selectsNode(pod, node))
    .flatMap((node) => untolerated(pod, node));
  const own = found.filter(
    (taint) => !isUnhealthyNodeTaint(taint) && !/control-plane|master/.test(textAt(taint, "key")),
  );
  const chosen = own.length > 0 ? own : found;
  return [...new Map(chosen.map((taint) => [taintText(taint), taint])).values()];
}

function tolerationsFor(obstacle: string, taints: ReturnType<typeof taintsFor>): { readonly paste?: string } {
  const [taint] = taints;
  if (obstacle !== "taint" || taint === undefined || isUnhealthyNodeTaint(taint)) return {};
  const value = textAt(taint, "value");
  const how = value === "" ? "    operator: Exists" : `    operator: Equal\n    value: ${JSON.stringify(value)}`;
  return { paste: `tolerations:\n  - key: ${textAt(taint, "key")}\n${how}\n    effect: ${textAt(taint, "effect")}` };
}

// Finds pods that the scheduler can't place, with one cause for each barrier.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { cpuMillicores, quantity } from "../../../kubernetes/quantity.ts";
import type { Cause } from "../cause.ts";
import type { Evidence, Next } from "../finding.ts";
import { nameOf } from "../named.ts";
import { isUnhealthyNodeTaint, maxAllocatable, selectsNode, taintText, untolerated } from "../node-rules.ts";
import { formatPodCount, type Group, groupPodsBySymptom, onWorkload } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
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

function findingOf(world: World, barrier: Barrier, group: Group<Unscheduled>) {
  const { said, exclusion, nodes, obstacle } = group.sign;
  const pod = group.pods[0] ?? group.workload;
  const release = releaseBehind(world, group);
  const cordoned = cordonedFor(world, pod);
  const taints = taintsFor(world, pod);
  const names = cordoned.map((node) => textAt(node, "metadata", "name"));
  const what = barrier.says({
    where: whereOf(exclusion.nodes, nodes),
    resource: resourceIn(exclusion),
    cordoned: names.length === 0 ? "" : `${names.slice(0, 3).join(", ")} ${names.length === 1 ? "is" : "are"} cordoned`,
    taint: taints.map(taintText).slice(0, 2).join(", "),
  });
  const uncordon = cordoned.slice(0, 2).map((node): Next => {
    const on = nameOf(node);
    return { kind: "run", label: `Uncordon ${on.name}`, verb: "uncordon", on };
  });
  const asked = resourceIn(exclusion) === "" ? [] : requestOf(world, pod, resourceIn(exclusion));
  return {
    ...onWorkload(group),
    says: `${formatPodCount(world, group)} can't get a node: ${what}`,
    evidence: [
      { says: said, weight: barrier.weight },
      ...asked,
      ...(names.length === 0 || obstacle === "cordon"
        ? []
        : [{ says: `Cordoned, so they take no pods: ${names.join(", ")}.`, weight: 5 }]),
      ...(release?.evidence ?? []),
    ],
    next: [
      ...rollbackSteps(release, group.workload),
      ...(["cordon", "room", "spread", "neighbours"].includes(obstacle) ? uncordon : []),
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

/** Returns evidence of what the pod requests, and whether any node is large enough. */
function requestOf(world: World, pod: KubeObject, resource: string): readonly Evidence[] {
  const amountIn = (text: string): number => (resource === "cpu" ? cpuMillicores(text) : (quantity(text) ?? 0));
  const asked = listAt(pod, "spec", "containers")
    .map((one) => textAt(one, "resources", "requests", resource))
    .filter((text) => text !== "");
  if (asked.length === 0) return [];
  const max = maxAllocatable(world.all("Node"), amountIn, resource);
  const text = `Each pod requests ${asked.join(" + ")} ${resource}`;
  return max !== null && asked.reduce((sum, one) => sum + amountIn(one), 0) > max
    ? [{ says: `${text}, which is more than any node has.`, weight: 10 }]
    : [{ says: `${text}.`, weight: 0 }];
}

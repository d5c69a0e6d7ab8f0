// Routine check that finds full nodes, and workloads that lack requests or limits or are near a limit.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Check, Verdict } from "../../../core/verbs/check.ts";
import { type ClusterCheckContext, flagsOf, inClusters, mapWithYield } from "../../../kubernetes/live/in-clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { requestOf } from "../../../kubernetes/pod-requests.ts";
import { quantity } from "../../../kubernetes/quantity.ts";
import { describeFix, shortName, titleOf } from "../findings/fixes.ts";
import {
  type ContainerUsage,
  fixForMissingResources,
  fixForNearLimit,
  fixForNode,
  ownerOf,
} from "../findings/resource-fixes.ts";

const fullFrom = 0.9;
const overcommittedFrom = 1.5;

export const capacity: Check = {
  name: "capacity",
  set: "weekly",
  run: inClusters(async (here) => {
    const { items, isWhole } = await here.list("pods");
    const pods = items.filter(({ object }) => !["Succeeded", "Failed"].includes(textAt(object, "status", "phase")));
    // A Job has another name each time, and would always be new.
    const lasting = pods.filter((pod) => !workloadOf(pod).startsWith("Job "));
    const usage = await usageOf(here);
    const usedBy = (pod: Live) => (typeof usage === "string" ? undefined : usage.get(shortName(pod.ref)));
    const ofWorkloads = [
      ...(typeof usage === "string" ? [{ unchecked: `CPU and memory use: ${usage}` }] : await ofUsage(lasting, usedBy)),
      ...(await mapWithYield(lasting, (pod) => ofSettings(pod, usedBy(pod) ?? []))),
    ];
    if (here.namespace !== null) return ofWorkloads;
    if (!isWhole) return [{ unchecked: "Nodes: their sums need all pods." }, ...ofWorkloads];
    const byNode = Map.groupBy(pods, ({ object }) => textAt(object, "spec", "nodeName"));
    const nodes = await here.list("nodes");
    return [
      ...(await mapWithYield(nodes.items, (node) => ofNode(node, byNode.get(node.ref.name) ?? []))),
      ...ofWorkloads,
    ];
  }),
};

const percent = (share: number): string => `${Math.round(share * 100)}%`;
const containersOf = ({ object }: Live): readonly Json[] => listAt(object, "spec", "containers");
const limitOf = (container: Json | undefined, resource: string): number =>
  quantity(textAt(container, "resources", "limits", resource)) ?? 0;

function workloadOf(pod: Live): string {
  const owner = ownerOf(pod);
  return owner === null ? titleOf(pod.ref) : `${owner.kind} ${pod.ref.namespace}/${owner.name}`;
}

function ofNode(node: Live, pods: readonly Live[]): Verdict {
  const { ref, object } = node;
  const key = titleOf(ref);
  const share = (resource: string, amounts: readonly number[]): number =>
    amounts.reduce((sum, one) => sum + one, 0) / (quantity(textAt(object, "status", "allocatable", resource)) ?? 0);
  const requested = (resource: string) =>
    share(
      resource,
      pods.map((pod) => requestOf(pod.object, resource)),
    );
  const limits = pods.flatMap(containersOf).map((one) => limitOf(one, "memory"));
  const shares = [
    { what: "CPU requests", is: requested("cpu"), max: fullFrom },
    { what: "memory requests", is: requested("memory"), max: fullFrom },
    { what: "memory limits", is: share("memory", limits), max: overcommittedFrom },
  ];
  if (shares.some(({ is }) => !Number.isFinite(is))) return { unchecked: `${key} reports no capacity.` };
  const over = shares.filter(({ is, max }) => is >= max);
  const says = `${key}: ${over.map(({ what, is }) => `${what} are ${percent(is)}`).join(" and ")} of its capacity`;
  const how = over.map(({ what }) => what).join();
  return { key, problem: how === "" ? null : { says, how, ...fixForNode(node, how.includes("limits")) } };
}

/** Pods are judged, and not their templates: a LimitRange may have filled in the values. */
function ofSettings(pod: Live, used: readonly ContainerUsage[]): Verdict {
  const lacks = (...path: string[]): boolean =>
    at(pod.object, "spec", "resources", ...path) === undefined &&
    containersOf(pod).some((one) => at(one, "resources", ...path) === undefined);
  const how = [
    ...(lacks("requests", "cpu") ? ["no CPU request"] : []),
    ...(lacks("requests", "memory") ? ["no memory request"] : []),
    ...(lacks("limits", "memory") ? ["no memory limit"] : []),
  ].join(", ");
  const key = workloadOf(pod);
  if (how === "") return { key, problem: null };
  const says = `${key} has a container with ${how}`;
  return { key, problem: { says, how, fix: describeFix(pod.ref), byHand: fixForMissingResources(pod, used) } };
}

/** Returns the usage by pod, or the reason why it is unknown. */
async function usageOf(here: ClusterCheckContext): Promise<ReadonlyMap<string, readonly ContainerUsage[]> | string> {
  const denied = here.ports.checks.denies("top", [here.scope], { ...flagsOf(here), what: "pods" });
  if (denied !== null) return denied;
  const usage = await here.cluster.usage("pods", here.namespace);
  return isRefusal(usage) ? usage.message : Map.groupBy(usage, ({ namespace, name }) => `${namespace}/${name}`);
}

async function ofUsage(
  pods: readonly Live[],
  usedBy: (pod: Live) => readonly ContainerUsage[] | undefined,
): Promise<readonly Verdict[]> {
  const alike = Map.groupBy(pods, workloadOf);
  const each = await mapWithYield(pods, (pod): Verdict[] => {
    const used = usedBy(pod);
    const workload = workloadOf(pod);
    if (used === undefined) return [{ unchecked: `A pod of ${workload} has no metrics.` }];
    return used.map(({ container, cpuMillicores, memoryBytes }) => {
      const spec = containersOf(pod).find((one) => textAt(one, "name") === container);
      const near = [
        { how: "memory", share: memoryBytes / limitOf(spec, "memory") },
        { how: "CPU", share: cpuMillicores / 1_000 / limitOf(spec, "cpu") },
      ].find(({ share }) => Number.isFinite(share) && share >= fullFrom);
      const key = `${workload} use`;
      if (near === undefined) return { key, problem: null };
      const says = `${workload}: container ${container} uses ${percent(near.share)} of its ${near.how} limit`;
      const of = { resource: near.how.toLowerCase(), pods: alike.get(workload)?.length ?? 1 };
      return { key, problem: { says, how: near.how, ...fixForNearLimit(pod, spec, of) } };
    });
  });
  return each.flat();
}

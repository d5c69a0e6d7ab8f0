// Finds out whether new pods will have a node.

import type { V1Node } from "@kubernetes/client-node";
import { at, type Kube, listAt, textAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { podOf } from "../affected/workloads.ts";
import { isCordoned, selectsNode, untoleratedTaints } from "../node-rules.ts";
import { takesPods } from "../nodes.ts";
import { podRequestTotal } from "../pod-requests.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { parseQuantity } from "../quantity.ts";
import { listPodsOn } from "./evictions.ts";
import { differs, type Finding, type Known, risk, unknown, type Write } from "./finding.ts";
import { findKeeper, isActive } from "./pods.ts";
import { someNode } from "./some-node.ts";
import { asKnown, type Surroundings } from "./surroundings.ts";

const measured = ["cpu", "memory"];

const fits = (pod: KubeObject, node: KubeObject): boolean =>
  selectsNode(pod, node) && untoleratedTaints(pod, node).length === 0;

/** What other pods take of the node is not checked. */
function isLargeEnough(pod: KubeObject, node: Kube<V1Node>): boolean {
  return measured.every((resource) => {
    const allocatable = parseQuantity(textAt(node, "status", "allocatable", resource));
    return allocatable === null || podRequestTotal(pod, resource) <= allocatable;
  });
}

const accepts = (pod: KubeObject, node: KubeObject): boolean => !isCordoned(node) && fits(pod, node);

/** Whether some node accepts such a pod after the plan. null if the nodes can't be listed. */
export function hasNode(around: Surroundings, cluster: string, pod: KubeObject): Promise<boolean | null> {
  return someNode(around, cluster, ({ live }) => accepts(pod, live.object));
}

export function choosesOtherNodes({ before, after }: Write): boolean {
  if (before === null || after === null) return false;

  const pods = { before: podOf(before), after: podOf(after) };
  return ["nodeSelector", "affinity", "tolerations"].some((field) => differs(pods, "spec", field));
}

/** For a workload whose template chooses other nodes, or asks for more of a node. */
export async function checkPlacement(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  if (write.before === null || write.after === null || resourceName(write.object) === "pods") return [];

  const pods = { before: podOf(write.before), after: podOf(write.after) };
  const isMoved = choosesOtherNodes(write);
  const grows = measured.some((one) => podRequestTotal(pods.after, one) > podRequestTotal(pods.before, one));
  if (!isMoved && !grows) return [];

  const title = around.title(asKnown(write));
  const canRunPod = ({ live }: Known): boolean =>
    accepts(pods.after, live.object) && isLargeEnough(pods.after, live.object);
  const isPlaced = await someNode(around, write.object.cluster, canRunPod);
  if (isPlaced === null)
    return isMoved ? [unknown(write, `The nodes can't be listed, so none may take the pods of ${title}.`)] : [];
  if (isPlaced) return [];

  const isAccepted = await hasNode(around, write.object.cluster, pods.after);
  const reason = isAccepted
    ? "none has the CPU and memory that they ask for"
    : "each lacks a label that they ask for, or is tainted or cordoned";
  const says = `No node takes the new pods of ${title}: ${reason}.`;
  return [risk(write, { kind: "cannot-start", level: "high", says })];
}

/** For a node that takes fewer pods than before. */
export async function checkNodeLoss(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const { object, before, after } = write;
  if (resourceName(object) !== "nodes" || before === null) return [];

  const closes = after === null || hasOtherBarrier(write);
  if (!closes && !differs(write, "metadata", "labels")) return [];

  const findings: Finding[] = [];
  if (closes && after !== null && !isCordoned(after)) {
    const says = `${object.name} takes only pods that tolerate the taint.`;
    findings.push(risk(write, { kind: "fewer-nodes", level: "medium", says }));
  }

  const isOtherOpenNode = ({ name, live }: Known): boolean => name !== object.name && takesPods(live.object);
  const hasOther = await someNode(around, object.cluster, isOtherOpenNode);
  if (hasOther === null) return [...findings, unknown(write, "The other nodes can't be listed.")];
  if (!closes || hasOther) return [...findings, ...(await checkBoundWorkloads(around, write, before))];

  const says = "No other node accepts new pods, so restarted pods will stay pending.";
  return [...findings, risk(write, { kind: "no-nodes-left", level: "high", says })];
}

function listBarriers(node: Kube<V1Node> | null): readonly string[] {
  const taints = listAt(node, "spec", "taints")
    .filter((taint) => textAt(taint, "effect").startsWith("No"))
    .map((taint) => JSON.stringify([at(taint, "key"), at(taint, "value"), at(taint, "effect")]));
  return isCordoned(node ?? {}) ? [...taints, "cordon"] : taints;
}

function hasOtherBarrier({ before, after }: Write): boolean {
  return listBarriers(after).some((barrier) => !listBarriers(before).includes(barrier));
}

/** The workloads on the node that no other node takes. */
async function checkBoundWorkloads(
  around: Surroundings,
  write: Write,
  before: KubeObject,
): Promise<readonly Finding[]> {
  const { items } = await listPodsOn(around, write);
  const byWorkload = Map.groupBy(
    items.filter(isActive),
    (pod) => `${pod.namespace}/${podWorkloadKey(pod.live.object)}`,
  );

  const bound: Known[] = [];
  for (const [pod] of byWorkload.values()) {
    if (pod === undefined || podWorkloadKey(pod.live.object).startsWith("DaemonSet/")) continue;
    if (!fits(pod.live.object, before) || (await hasNode(around, pod.cluster, pod.live.object)) !== false) continue;
    bound.push(...(await findKeeper(around, pod)).items);
  }
  if (bound.length === 0) return [];

  const says = `No node is left that takes new pods of ${around.titles(bound)}.`;
  return [risk(write, { kind: "cannot-start", level: "high", says })];
}

// Renders the `describe` summary of a Node: its conditions, its taints and how full it is.

import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import type { Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isFinished } from "../../../kubernetes/drain.ts";
import { taintText } from "../../../kubernetes/node-rules.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";
import { cpuMillicores, formatMebibytes, parseQuantity } from "../../../kubernetes/quantity.ts";
import { fieldsPart, listRelated, type RelatedObjects } from "./related.ts";

export async function nodePage(cluster: Cluster, node: KubeObject): Promise<readonly Part[]> {
  const pods = await listRelated(cluster, "Pod", {
    namespace: null,
    fieldSelector: `spec.nodeName=${metadataName(node)}`,
  });
  return nodeParts(node, pods);
}

function nodeParts(node: KubeObject, pods: RelatedObjects): readonly Part[] {
  const labels = mapAt(node, "metadata", "labels");
  const roles = Object.keys(labels).flatMap((key) => /^node-role\.kubernetes\.io\/(.+)$/.exec(key)?.[1] ?? []);
  const address = listAt(node, "status", "addresses").find((entry) => textAt(entry, "type") === "InternalIP");
  return [
    ...stateParts(node),
    fieldsPart([
      ["Taints", listAt(node, "spec", "taints").map(taintText).join(", ") || "none"],
      ["Roles", roles.join(", ")],
      ["Zone", textAt(labels, "topology.kubernetes.io/zone")],
      ["Type", textAt(labels, "node.kubernetes.io/instance-type")],
      ["Kubelet", textAt(node, "status", "nodeInfo", "kubeletVersion")],
      ["Address", textAt(address, "address")],
    ]),
    ...renderAllocation(node, pods),
  ];
}

/** The Ready condition is healthy when it is True. Every other condition is healthy when it is False. */
function stateParts(node: KubeObject): readonly Part[] {
  const conditions = listAt(node, "status", "conditions");
  const ready = conditions.find((condition) => textAt(condition, "type") === "Ready");
  const isReady = textAt(ready, "status") === "True";
  const why = textAt(ready, "message") || "the kubelet has reported nothing yet";
  const others = conditions.filter(
    (condition) => textAt(condition, "type") !== "Ready" && textAt(condition, "status") !== "False",
  );
  const isCordoned = at(node, "spec", "unschedulable") === true;
  return [
    { kind: "text", icon: isReady ? "ok" : "stop", text: [isReady ? "Ready" : `Not ready: ${why}`] },
    ...others.map((condition): Part => {
      return { kind: "text", icon: "warn", text: [`${textAt(condition, "type")}: ${textAt(condition, "message")}`] };
    }),
    ...(isCordoned ? [{ kind: "text", icon: "lock", text: ["Cordoned: it takes no new pods."] } as const] : []),
  ];
}

const units = {
  cpu: (text: string) => `${cpuMillicores(text)}m`,
  memory: (text: string) => formatMebibytes(parseQuantity(text) ?? 0),
};

/**
 * Compares the requests of running pods with the node's allocatable resources. The scheduler decides by these, not by
 * usage.
 */
function renderAllocation(node: KubeObject, pods: RelatedObjects): readonly Part[] {
  if (pods === null)
    return [{ kind: "small", text: ["You can't list the pods of all namespaces, so requests are not shown."] }];
  const running = pods.filter((pod) => !isFinished(pod));
  const allocatable = (resource: string): string => textAt(node, "status", "allocatable", resource);
  const row = (name: string, requested: number, resource: "cpu" | "memory"): readonly string[] => {
    const total = parseQuantity(allocatable(resource)) ?? 0;
    const format = units[resource];
    return [name, format(String(requested)), format(allocatable(resource)), formatPercent(requested, total)];
  };
  const sum = (resource: string) => running.reduce((total, pod) => total + podRequestTotal(pod, resource), 0);
  const maxPods = allocatable("pods");
  const rows = [
    row("CPU", sum("cpu"), "cpu"),
    row("Memory", sum("memory"), "memory"),
    ["Pods", String(running.length), maxPods, formatPercent(running.length, Number(maxPods))],
  ];
  return [phoneTable({ columns: ["", "REQUESTED", "ALLOCATABLE", "%"], rows }, { verdict: ["%"] })];
}

export function formatPercent(part: number, total: number): string {
  return total > 0 ? `${Math.round((100 * part) / total)}%` : "";
}

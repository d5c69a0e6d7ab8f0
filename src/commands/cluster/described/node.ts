// Describes a node with its pods, in kubectl's words and order.

import { at, type Json, type JsonObject, listAt, mapAt, mapValues, textAt } from "../../../core/json/json.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import { isFinished } from "../../../kubernetes/drain.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";
import { parseQuantity } from "../../../kubernetes/quantity.ts";
import { listRelated } from "../pages/related.ts";
import {
  allFields,
  conditions,
  field,
  formatDate,
  type Lines,
  labelsAndAnnotations,
  list,
  pairs,
  section,
  table,
} from "./fields.ts";
import { formatLeftOut, keepNameable, type Readers } from "./may-name.ts";
import { formatTaint } from "./pod.ts";

export async function describeNode(node: JsonObject, readers: Readers): Promise<Lines> {
  const pods = await listRelated(readers.cluster, "Pod", {
    namespace: null,
    fieldSelector: `spec.nodeName=${metadataName(node)}`,
  });
  const running = pods?.filter((pod) => !isFinished(pod));
  const [spec, status] = [mapAt(node, "spec"), mapAt(node, "status")];
  const roles = Object.keys(mapAt(node, "metadata", "labels")).flatMap(
    (key) => /^node-role\.kubernetes\.io\/(.+)$/.exec(key)?.[1] ?? [],
  );
  return [
    ...field("Roles", roles.join(",") || "<none>"),
    ...labelsAndAnnotations(node),
    ...field("CreationTimestamp", formatDate(textAt(node, "metadata", "creationTimestamp"))),
    ...list("Taints", listAt(spec, "taints").map(formatTaint)),
    ...field("Unschedulable", spec.unschedulable ?? false),
    ...conditions(node, ["type", "status", "lastHeartbeatTime", "lastTransitionTime", "reason", "message"]),
    ...section(
      "Addresses",
      listAt(status, "addresses").flatMap((one) => field(textAt(one, "type"), at(one, "address"))),
    ),
    ...section("Capacity", pairs(status.capacity, ":\t")),
    ...section("Allocatable", pairs(status.allocatable, ":\t")),
    ...section(
      "System Info",
      allFields(status.nodeInfo).map((line) => line.replace(/^Os /, "OS ")),
    ),
    ...field("PodCIDR", spec.podCIDR),
    ...field("ProviderID", spec.providerID),
    ...(running === undefined
      ? field("Allocated resources", "unknown: the pods could not be listed")
      : describeLoad(node, running, await keepNameable(readers, running))),
  ];
}

/** The totals count all pods, as the scheduler does. */
function describeLoad(node: JsonObject, pods: readonly JsonObject[], named: readonly JsonObject[]): Lines {
  const shares = (some: readonly JsonObject[], resource: string): Lines =>
    [some, some.map(limitsAsRequests)].map((all) => {
      const sum = all.reduce((total, pod) => total + podRequestTotal(pod, resource), 0);
      const whole = parseQuantity(textAt(node, "status", "allocatable", resource));
      return `${formatAmount(resource, sum)} (${whole ? Math.floor((100 * sum) / whole) : 0}%)`;
    });
  const resources = new Set([
    "cpu",
    "memory",
    "ephemeral-storage",
    ...Object.keys(mapAt(node, "status", "allocatable")),
  ]);
  resources.delete("pods");
  const podRows = named.map((pod) => [
    textAt(pod, "metadata", "namespace"),
    metadataName(pod),
    ...shares([pod], "cpu"),
    ...shares([pod], "memory"),
  ]);
  const totals = [...resources].map((resource) => [resource, ...shares(pods, resource)]);
  return [
    ...field("Non-terminated Pods", `(${pods.length} in total)`),
    ...table(["Namespace", "Name", "CPU Requests", "CPU Limits", "Memory Requests", "Memory Limits"], podRows).map(
      (line) => `  ${line}`,
    ),
    ...formatLeftOut(pods.length - named.length).map((line) => `  ${line}`),
    ...section("Allocated resources", [
      "(Total limits may be over 100 percent, i.e., overcommitted.)",
      ...table(["Resource", "Requests", "Limits"], totals),
    ]),
  ];
}

/** Limits add up as requests do. */
function limitsAsRequests(pod: JsonObject): JsonObject {
  const swap = (holder: Json | undefined) => ({
    ...mapAt(holder),
    resources: { requests: mapAt(holder, "resources", "limits") },
  });
  return {
    spec: mapValues(swap(pod.spec), (value, key) => (/containers$/i.test(key) ? listAt(value).map(swap) : value)),
  };
}

function formatAmount(resource: string, amount: number): string {
  const thousandths = Math.round(amount * 1_000);
  if (resource === "cpu" || amount === 0)
    return thousandths % 1_000 === 0 ? String(thousandths / 1_000) : `${thousandths}m`;
  const units = ["", "Ki", "Mi", "Gi", "Ti"];
  const power = units.findLastIndex((_, index) => Math.ceil(amount) % 1_024 ** index === 0);
  return `${Math.ceil(amount) / 1_024 ** power}${units[power]}`;
}

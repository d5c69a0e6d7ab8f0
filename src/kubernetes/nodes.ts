// Reads whether a node is ready and takes pods, and trims node objects to what health needs.
import { at, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import type { KubeObject } from "../core/kube/kube.ts";

export function isNodeReady(node: KubeObject): boolean {
  return listAt(node, "status", "conditions").some(
    (item) => textAt(item, "type") === "Ready" && textAt(item, "status") === "True",
  );
}

/** Whether the node is ready, and neither a cordon nor a taint keeps out pods without tolerations. */
export function takesPods(node: KubeObject): boolean {
  const effects = listAt(node, "spec", "taints").map((taint) => textAt(taint, "effect"));
  const isClosed = at(node, "spec", "unschedulable") === true || effects.some((effect) => /^No/.test(effect));
  return isNodeReady(node) && !isClosed;
}

/** Drops large fields that say nothing about health. Image names alone are most of a node object. */
export function trimNode(node: JsonObject): KubeObject {
  const { managedFields: _fields, ...metadata } = mapAt(node, "metadata");
  const { images: _images, volumesInUse: _used, volumesAttached: _attached, ...status } = mapAt(node, "status");
  return { apiVersion: "v1", kind: "Node", metadata, spec: mapAt(node, "spec"), status };
}

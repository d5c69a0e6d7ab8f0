// What a node's own fields say about it.
import { at, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import type { KubeObject } from "../core/kube/kube.ts";

export function isNodeReady(node: KubeObject): boolean {
  return listAt(node, "status", "conditions").some(
    (one) => textAt(one, "type") === "Ready" && textAt(one, "status") === "True",
  );
}

/** Ready, and closed neither by a cordon nor by a taint: pods that tolerate none may come to it. */
export function takesPods(node: KubeObject): boolean {
  const closing = listAt(node, "spec", "taints").map((taint) => textAt(taint, "effect"));
  const isClosed = at(node, "spec", "unschedulable") === true || closing.some((effect) => /^No/.test(effect));
  return isNodeReady(node) && !isClosed;
}

/** Without what is large and says nothing of its health: names of images alone are most of a node. */
export function keptNode(node: JsonObject): KubeObject {
  const { managedFields: _fields, ...metadata } = mapAt(node, "metadata");
  const { images: _images, volumesInUse: _used, volumesAttached: _attached, ...status } = mapAt(node, "status");
  return { apiVersion: "v1", kind: "Node", metadata, spec: mapAt(node, "spec"), status };
}

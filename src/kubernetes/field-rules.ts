// Lists the fields that a manifest does not remove by leaving them out, and those that it removes without owning them.

import { type JsonObject, mapAt, textAt } from "../core/json/json.ts";
import { type OwnedPath, pathKey, startsWith, toPath, valueAtPath } from "./field-sets.ts";

export const replicasPath: OwnedPath = toPath("spec", "replicas");

/** Without it the pods would restart once more. */
export const restartPath: OwnedPath = toPath(
  "spec",
  "template",
  "metadata",
  "annotations",
  "kubectl.kubernetes.io/restartedAt",
);

/** These say how the object is being run, not what it is. They stay, whoever wrote them. */
export const runningStatePaths: readonly OwnedPath[] = [
  replicasPath,
  toPath("spec", "paused"),
  toPath("spec", "suspend"),
  toPath("spec", "restartAt"),
  restartPath,
];

export const isRunningState = (path: OwnedPath): boolean => runningStatePaths.some((state) => startsWith(path, state));

const controlMark = /^f:(countersign\.dev\/|autoscaling\.keda\.sh\/paused|kustomize\.toolkit\.fluxcd\.io\/reconcile)/;

/** Removing these would end a hold or let a deletion go on. So an apply removes them only if an apply has set them. */
export function isSafeguard([top, field, key = ""]: OwnedPath): boolean {
  return top === "f:metadata" && (field === "f:finalizers" || field === "f:ownerReferences" || controlMark.test(key));
}

/** Settings of a rolling update are invalid beside another strategy, and are often defaults that nobody owns. */
export function displacedPaths(manifest: JsonObject): readonly OwnedPath[] {
  return ["strategy", "updateStrategy"]
    .filter((field) => !["", "RollingUpdate"].includes(textAt(manifest, "spec", field, "type")))
    .map((field) => toPath("spec", field, "rollingUpdate"));
}

/** The server copies some fields to others that nobody owns. Such a copy would outlast its source. */
export function copiedPaths(path: OwnedPath): readonly OwnedPath[] {
  if (path.at(-1) === "f:serviceAccountName") return [[...path.slice(0, -1), "f:serviceAccount"]];
  return path[0] === "f:stringData" && path.length === 2 ? [["f:data", ...path.slice(1)]] : [];
}

const annotationsKey = pathKey(toPath("metadata", "annotations"));

/** Whether the apply sets the field. A Secret's `stringData` is stored as `data`, and each write adds an annotation. */
export function isSetBy(manifest: JsonObject, path: OwnedPath): boolean {
  if (valueAtPath(manifest, path) !== undefined || pathKey(path) === annotationsKey) return true;

  const isText = manifest.kind === "Secret" && path[0] === "f:data" && manifest.stringData !== undefined;
  return isText && valueAtPath(mapAt(manifest, "stringData"), path.slice(1)) !== undefined;
}

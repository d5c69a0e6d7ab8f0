// Sums up what people write in a workload, to tell later whether somebody has changed it.

import { canonicalJson, digestOf } from "../core/json/digest.ts";
import { isJsonObject, type Json, listAt, mapAt, mapValues, numberAt, textAt } from "../core/json/json.ts";
import type { KubeObject } from "../core/kube/kube.ts";
import type { WorkloadState } from "../core/records/auto-undo.ts";
import { type Edit, startsWith } from "../core/records/edit.ts";
import { normalizeObject } from "./normalise.ts";

const revisionAnnotation = "deployment.kubernetes.io/revision";

/** Controllers write these during a rollout. */
const byControllers: ReadonlySet<string> = new Set([
  revisionAnnotation,
  "deprecated.daemonset.template.generation",
  "field.cattle.io/publicEndpoints",
]);

/** The API server raises a DaemonSet's annotation with each new template, so no undo restores it. */
export const isByController = ({ path }: Edit): boolean =>
  startsWith(path, ["metadata", "annotations"]) && typeof path[2] === "string" && byControllers.has(path[2]);

export function workloadStateOf(workload: KubeObject): WorkloadState {
  const object = normalizeObject(workload);
  const { replicas: _, ...spec } = mapAt(object, "spec");
  const own = Object.entries(mapAt(object, "metadata", "annotations")).filter(([key]) => !byControllers.has(key));
  return {
    digest: digestOf({ spec, labels: mapAt(object, "metadata", "labels"), annotations: Object.fromEntries(own) }),
    replicas: numberAt(object, 0, "spec", "replicas"),
    revision: Number(textAt(object, "metadata", "annotations", revisionAnnotation)) || 0,
  };
}

/** Makes variables comparable with a prediction: an owner puts them where it likes, and the server drops an empty value. */
export function sortEnv(value: Json, key: string): Json {
  if (!Array.isArray(value)) return isJsonObject(value) ? mapValues(value, sortEnv) : value;
  if (key !== "env") return listAt(value).map((item) => sortEnv(item, ""));
  return Array.from(listAt(value), (variable) => canonicalJson({ value: "", ...mapAt(variable) })).sort();
}

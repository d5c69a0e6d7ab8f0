// Sums up what people write in a workload, to tell later whether somebody has changed it.

import { digestOf } from "../core/json/digest.ts";
import { mapAt, numberAt, textAt } from "../core/json/json.ts";
import type { KubeObject } from "../core/kube/kube.ts";
import type { WorkloadState } from "../core/records/auto-undo.ts";
import { normalizeObject } from "./normalise.ts";

const revisionAnnotation = "deployment.kubernetes.io/revision";

/** Controllers write these during a rollout. */
const controllerAnnotations: ReadonlySet<string> = new Set([
  revisionAnnotation,
  "deprecated.daemonset.template.generation",
  "field.cattle.io/publicEndpoints",
]);

export function workloadStateOf(workload: KubeObject): WorkloadState {
  const object = normalizeObject(workload);
  const { replicas: _, ...spec } = mapAt(object, "spec");
  const annotations = Object.entries(mapAt(object, "metadata", "annotations")).filter(
    ([key]) => !controllerAnnotations.has(key),
  );
  return {
    digest: digestOf({
      spec,
      labels: mapAt(object, "metadata", "labels"),
      annotations: Object.fromEntries(annotations),
    }),
    replicas: numberAt(object, 0, "spec", "replicas"),
    revision: Number(textAt(object, "metadata", "annotations", revisionAnnotation)) || 0,
  };
}

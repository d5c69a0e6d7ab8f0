// Reduces a pod to the fields that a sum over many pods needs. Pods are the most numerous objects.

import { type Json, listAt, mapAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";

const pick = (from: Json | undefined, ...keys: string[]) =>
  Object.fromEntries(Object.entries(mapAt(from)).filter(([key]) => keys.includes(key)));

/** Keeps its owners and resources. */
export function slimPod(pod: KubeObject): KubeObject {
  const containers = (key: string) =>
    listAt(pod, "spec", key).map((item) => pick(item, "name", "resources", "restartPolicy"));
  return {
    metadata: pick(pod.metadata, "namespace", "labels", "ownerReferences"),
    spec: {
      ...pick(pod.spec, "nodeName", "overhead", "resources"),
      containers: containers("containers"),
      initContainers: containers("initContainers"),
    },
    status: pick(pod.status, "phase"),
  };
}

/** Also keeps what decides whether it would move, and where it may run. */
export function slimPodWithPlacement(pod: KubeObject): KubeObject {
  const slim = slimPod(pod);
  return {
    ...slim,
    metadata: {
      ...mapAt(slim, "metadata"),
      ...pick(pod.metadata, "deletionTimestamp"),
      annotations: pick(mapAt(pod, "metadata", "annotations"), "kubernetes.io/config.mirror"),
    },
    spec: {
      ...mapAt(slim, "spec"),
      ...pick(pod.spec, "nodeSelector", "affinity", "tolerations"),
      volumes: listAt(pod, "spec", "volumes").map((volume) => pick(volume, "persistentVolumeClaim")),
    },
  };
}

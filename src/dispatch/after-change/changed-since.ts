// Sums up the spec of a workload, to tell later whether it was changed since.

import { type Digest, digestOf } from "../../core/json/digest.ts";
import { at, mapAt, numberAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";

export function specDigestOf(workload: KubeObject): Digest {
  const { replicas: _, paused, ...spec } = mapAt(normalizeObject(workload), "spec");
  // A plan may change a Rollout in two calls, and then no dry run shows `paused` as it ends up.
  return digestOf(paused === true && workload.kind !== "Rollout" ? { ...spec, paused } : spec);
}

export function specFingerprint(workload: KubeObject): { readonly spec: Digest; readonly replicas?: number } {
  // A Scale leaves out a zero.
  const replicas =
    workload.kind === "Scale" ? numberAt(workload, 0, "spec", "replicas") : at(workload, "spec", "replicas");
  return { spec: specDigestOf(workload), ...(typeof replicas === "number" ? { replicas } : {}) };
}

// Tells whether a workload was changed, replaced or deleted after the change that is being checked.

import { type Digest, digestOf } from "../../core/json/digest.ts";
import { at, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { CheckedWorkload } from "../../core/records/after-change.ts";
import { readScalerSince } from "../../kubernetes/live/scaler.ts";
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

/** An autoscaler's work does not count as a change. `live` is null if there is no such object. */
export async function isChangedSince(
  cluster: Cluster,
  { object, spec, replicas }: CheckedWorkload,
  { live, since }: { readonly live: KubeObject | null; readonly since: number },
): Promise<boolean> {
  if (live === null) return spec !== undefined;
  if (object.uid !== "" && textAt(live, "metadata", "uid") !== object.uid) return true;
  if (spec !== undefined && spec !== specDigestOf(live)) return true;
  return replicas !== undefined && (await readScalerSince(cluster, live, { replicas, since })) === "somebody";
}

// Says whether a pod that is deleted, or leaves its workload, is followed by one that a Service selects too.

import type { V1Deployment, V1StatefulSet } from "@kubernetes/client-node";
import { at, type Kube, textAt } from "../../../core/kube/fields.ts";
import { type KubeObject, labelsOf, resourceName } from "../../../core/kube/kube.ts";
import { podOf } from "../../affected/workloads.ts";
import { podWorkloadKey } from "../../pod-workload.ts";
import { selectsTemplate } from "../../relations/service-pods.ts";
import { selectorMatches } from "../../selectors/matches.ts";
import type { Known, Write } from "../finding.ts";
import { hasNode } from "../placement.ts";
import { controllerKey, findKeeper, keepers, workloadKey, writeOfKey } from "../pods.ts";
import { asKnown, type Surroundings } from "../surroundings.ts";

export async function isReplacedAlike(around: Surroundings, write: Write, service: KubeObject): Promise<boolean> {
  const pod = asKnown(write);
  const key = podWorkloadKey(pod.live.object);
  const [keeper] = (await findKeeper(around, pod)).items;
  const workload: Kube<V1Deployment> | undefined = keeper?.live.object;
  if (write.after !== null) {
    // A pod that leaves a StatefulSet keeps the name that its replacement would need.
    if (workload === undefined || key.startsWith("StatefulSet/")) return false;
    return !selectorMatches(at(workload, "spec", "selector"), labelsOf(write.after));
  }
  if (isGoneForGood(around, write)) return false;

  if (keeper !== undefined && followsTemplate(around, pod, keeper)) {
    // A paused Deployment makes no new ReplicaSet.
    if (at(workload, "spec", "paused") === true) return false;
    if (!selectsTemplate(service, podOf(keeper.live.object), keeper.name)) return false;
  }

  const losesNode = around.writes.some(({ object }) => resourceName(object) === "nodes");
  if (!losesNode) return true;
  return !key.startsWith("DaemonSet/") && (await hasNode(around, pod.cluster, pod.live.object)) !== false;
}

/** For a deleted pod that has no controller, is a Job's, or goes with the resource of its operator. */
export function isGoneForGood(around: Surroundings, { object, before }: Write): boolean {
  const key = podWorkloadKey(before ?? {});
  const [kind = ""] = key.split("/");
  if (kind === "" || kind === "Job") return true;

  // The outlook of a deleted workload already says that its pods go.
  return !keepers.has(kind) && writeOfKey(around, object, key)?.after === null;
}

/** For a deleted pod. It costs no call but the one for its workload. */
export async function mayGetOtherLabels(around: Surroundings, write: Write): Promise<boolean> {
  const pod = asKnown(write);
  const [keeper] = (await findKeeper(around, pod)).items;
  if (keeper === undefined || !followsTemplate(around, pod, keeper)) return false;

  const labels = labelsOf(pod.live.object);
  return Object.entries(labelsOf(podOf(keeper.live.object))).some(([key, value]) => labels[key] !== value);
}

/** Whether the next pod has the workload's present template, and not that of the pod's own revision. */
function followsTemplate(around: Surroundings, pod: Known, { live }: Known): boolean {
  if (textAt(live.object, "kind") === "DaemonSet") return true;

  const set: Kube<V1StatefulSet> = live.object;
  if (textAt(set, "spec", "updateStrategy", "type") === "OnDelete") return true;
  return around.writes.some(
    ({ object, after }) =>
      after === null && object.namespace === pod.namespace && workloadKey(object) === controllerKey(pod),
  );
}

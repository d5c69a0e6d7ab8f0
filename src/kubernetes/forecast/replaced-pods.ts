// Finds out whether a workload's own controller replaces or removes pods of it.

import type { V1DaemonSet, V1Deployment, V1Job, V1StatefulSet } from "@kubernetes/client-node";
import { at, type Kube, numberAt, textAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { differs, type Write } from "./finding.ts";
import { readOne } from "./scaling.ts";
import type { Surroundings } from "./surroundings.ts";

export type Workload = Kube<V1Deployment | V1StatefulSet> | null;

export const replicasOf = (workload: Workload): number => numberAt(workload, 1, "spec", "replicas");

/** How many pods keep their old template. */
export function countHeld(workload: Workload): number {
  const isHeld =
    at(workload, "spec", "paused") === true || textAt(workload, "spec", "updateStrategy", "type") === "OnDelete";
  return isHeld
    ? Number.POSITIVE_INFINITY
    : numberAt(workload, 0, "spec", "updateStrategy", "rollingUpdate", "partition");
}

/** How many pods a Deployment deletes before a new one is ready. Source: ResolveFenceposts in deployment_util.go. */
export function countUnavailable(deployment: Workload): number {
  const replicas = replicasOf(deployment);
  if (textAt(deployment, "spec", "strategy", "type") === "Recreate") return replicas;

  const read = (field: "maxSurge" | "maxUnavailable"): number => {
    const amount = at(deployment, "spec", "strategy", "rollingUpdate", field) ?? "25%";
    return typeof amount === "number" ? amount : (Number.parseInt(String(amount), 10) * replicas) / 100;
  };
  return Math.max(Math.floor(read("maxUnavailable")), read("maxSurge") === 0 ? 1 : 0);
}

/** For a new template. It costs no call. */
export function rollsOut(write: Write): boolean {
  const hasRevisions = !["replicasets.apps", "replicationcontrollers"].includes(resourceName(write.object));
  return hasRevisions && countHeld(write.after) < replicasOf(write.after) && differs(write, "spec", "template");
}

/** Whether the write lifts a hold on a rollout that has pods left to replace. */
export async function resumesRollout(around: Surroundings, write: Write): Promise<boolean> {
  const held = countHeld(write.after);
  if (write.before === null || write.after === null || held >= countHeld(write.before)) return false;

  const workload: Kube<V1StatefulSet | V1DaemonSet> | undefined = await readLive(around, write);
  if (workload === undefined) return true;

  const all = numberAt(workload, 0, "status", "replicas") + numberAt(workload, 0, "status", "currentNumberScheduled");
  const updated =
    numberAt(workload, 0, "status", "updatedReplicas") + numberAt(workload, 0, "status", "updatedNumberScheduled");
  return all - updated > held;
}

export function removesReplicas({ before, after }: Write): boolean {
  const start = (workload: Workload): number => numberAt(workload, 0, "spec", "ordinals", "start");
  const end = (workload: Workload): number => start(workload) + replicasOf(workload);
  return replicasOf(before) > 0 && (start(after) > start(before) || end(after) < end(before));
}

/** For a Job that is suspended, gets a deadline, or may run fewer pods than it does. */
export async function stopsJobPods(around: Surroundings, write: Write): Promise<boolean> {
  const fields = ["suspend", "parallelism", "completions", "activeDeadlineSeconds"];
  if (write.before === null || write.after === null || !fields.some((field) => differs(write, "spec", field)))
    return false;

  const live: Kube<V1Job> | undefined = await readLive(around, write);
  const active = live === undefined ? Number.POSITIVE_INFINITY : numberAt(live, 0, "status", "active");

  const job: Kube<V1Job> = write.after;
  const getsDeadline =
    differs(write, "spec", "activeDeadlineSeconds") && at(job, "spec", "activeDeadlineSeconds") !== undefined;
  const isStopped = getsDeadline || at(job, "spec", "suspend") === true;
  return active > (isStopped ? 0 : numberAt(job, 1, "spec", "parallelism"));
}

/** A plan holds no status. */
async function readLive(around: Surroundings, { object }: Write): Promise<KubeObject | undefined> {
  return (await readOne(around.reader, object))?.live?.object;
}

// Says which pods a changed workload has once its controller has settled: the old ones, new ones, both or none.

import type { V1Deployment, V1Job, V1StatefulSet } from "@kubernetes/client-node";
import type { Json } from "../../core/json/json.ts";
import { at, type Kube, numberAt, textAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { podOf } from "../affected/workloads.ts";
import { rolloutsRunning } from "../live/with-rollouts.ts";
import { keepsDependents } from "./dependents.ts";
import { differs, type Finding, touched, type Write } from "./finding.ts";
import { checkNewReferences } from "./missing-references.ts";
import { checkPlacement } from "./placement.ts";
import { keeperResources } from "./pods.ts";
import type { Surroundings } from "./surroundings.ts";

type Workload = Kube<V1Deployment | V1StatefulSet> | null;

export interface Outlook {
  readonly write: Write;
  readonly keepsOldPods: boolean;
  /** The template of the pods that start; null if none does. */
  readonly newPod: KubeObject | null;
}

export interface Rollout {
  readonly findings: readonly Finding[];
  /** Absent for what keeps no pods running. */
  readonly outlook?: Outlook;
}

const replicasOf = (workload: Workload): number => numberAt(workload, 1, "spec", "replicas");

export async function followRollout(around: Surroundings, write: Write): Promise<Rollout> {
  const obstacles = [...(await checkNewReferences(around, write)), ...(await checkPlacement(around, write))];
  const findings = [...obstacles, ...(await findRollouts(around, write))];
  if (replacesPods(write)) findings.push({ kind: "replaced", cause: write.cause, workload: write.object });
  if (!keeperResources.includes(resourceName(write.object)) || textAt(write.after, "kind") === "Scale")
    return { findings };

  const canStart = !obstacles.some((found) => found.kind === "risk" && found.risk.kind === "cannot-start");
  return { findings, outlook: settle(write, canStart) };
}

function settle(write: Write, canStart: boolean): Outlook {
  const { before, after } = write;
  if (after === null) return { write, keepsOldPods: keepsDependents(write), newPod: null };
  if (replicasOf(after) === 0) return { write, keepsOldPods: false, newPod: null };

  const newPod = canStart ? podOf(after) : null;
  if (before === null) return { write, keepsOldPods: false, newPod };
  if (!rollsOut(write))
    return { write, keepsOldPods: true, newPod: replicasOf(after) > replicasOf(before) ? newPod : null };

  const workload: Workload = after;
  const isPartial = numberAt(workload, 0, "spec", "updateStrategy", "rollingUpdate", "partition") > 0;
  return { write, keepsOldPods: isPartial || (!canStart && outlastsStuckRollout(write)), newPod };
}

function rollsOut(write: Write): boolean {
  const after: Workload = write.after;
  const isHeld = at(after, "spec", "paused") === true || textAt(after, "spec", "updateStrategy", "type") === "OnDelete";
  const hasRevisions = !["replicasets.apps", "replicationcontrollers"].includes(resourceName(write.object));
  return hasRevisions && !isHeld && differs(write, "spec", "template");
}

/** Whether an old pod is left when no new one gets ready. */
function outlastsStuckRollout(write: Write): boolean {
  const { object, after } = write;
  const workload: Workload = after;
  const replicas = replicasOf(workload);
  switch (resourceName(object)) {
    case "statefulsets.apps":
      return replicas > 1;
    case "deployments.apps": {
      if (textAt(workload, "spec", "strategy", "type") === "Recreate") return false;
      const unavailable = at(workload, "spec", "strategy", "rollingUpdate", "maxUnavailable") ?? "25%";
      return roundDown(unavailable, replicas) < replicas;
    }
    case "daemonsets.apps":
      // It deletes the pods of all nodes that it no longer selects.
      return !["nodeSelector", "affinity"].some((field) => differs(write, "spec", "template", "spec", field));
    default:
      return true;
  }
}

function roundDown(amount: Json, whole: number): number {
  return typeof amount === "number" ? amount : Math.floor((Number.parseInt(String(amount), 10) * whole) / 100);
}

/** A rollout that was held may go on, so each change that lifts a hold counts. */
function replacesPods(write: Write): boolean {
  const { object, before, after } = write;
  if (before === null || after === null) return false;
  if (resourceName(object) === "jobs.batch") {
    const job: Kube<V1Job> = after;
    const isSuspended = differs(write, "spec", "suspend") && at(job, "spec", "suspend") === true;
    return isSuspended || differs(write, "spec", "parallelism") || differs(write, "spec", "activeDeadlineSeconds");
  }
  if (!keeperResources.includes(resourceName(object))) return false;

  const old: Workload = before;
  const wasHeld =
    at(old, "spec", "paused") === true ||
    textAt(old, "spec", "updateStrategy", "type") === "OnDelete" ||
    numberAt(old, 0, "spec", "updateStrategy", "rollingUpdate", "partition") > 0;
  const goesOn = wasHeld && (differs(write, "spec", "paused") || differs(write, "spec", "updateStrategy"));
  const isRenumbered = differs(write, "spec", "ordinals");
  return rollsOut(write) || goesOn || isRenumbered || replicasOf(after) < replicasOf(before);
}

/** An Argo Rollout runs the pods of the Deployment in its `workloadRef`. */
async function findRollouts(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  if (write.before === null || !differs(write, "spec", "template")) return [];

  const rollouts = await rolloutsRunning(around.reader.clusters.get(write.object.cluster), write.object);
  return rollouts.map((live) => touched(write, { ...live.ref, live }, { sharesRules: true }));
}

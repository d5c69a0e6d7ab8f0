// Reports the progress of a rollout, with the conditions and most messages of kubectl rollout status.

import type { V1DaemonSet, V1Deployment, V1StatefulSet } from "@kubernetes/client-node";
import type { JsonObject } from "../core/json/json.ts";
import { at, type Kube, listAt, numberAt, textAt } from "../core/kube/fields.ts";
import { counted } from "../core/text/plural.ts";

export interface RolloutStatus {
  readonly kind: "progressing" | "done" | "failed" | "unsupported";
  /** The pods that are in the desired state, out of `total`. */
  readonly done: number;
  readonly total: number;
  readonly message: string;
}

/**
 * Source: kubectl v0.36 pkg/polymorphichelpers/rollout_status.go, for apps/v1 Deployment, DaemonSet and StatefulSet. `failed` is
 * only Deployment's ProgressDeadlineExceeded; `unsupported` stands for other kinds and update strategies.
 */
export function rolloutStatus(object: JsonObject): RolloutStatus {
  switch (textAt(object, "kind")) {
    case "Deployment":
      return deploymentStatus(object);
    case "DaemonSet":
      return daemonSetStatus(object);
    case "StatefulSet":
      return statefulSetStatus(object);
    default: {
      const message = `no status viewer has been implemented for ${textAt(object, "kind")}`;
      return { kind: "unsupported", done: 0, total: 0, message };
    }
  }
}

function deploymentStatus(object: Kube<V1Deployment>): RolloutStatus {
  const name = JSON.stringify(textAt(object, "metadata", "name"));
  const desired = numberAt(object, 1, "spec", "replicas");
  const updated = numberAt(object, 0, "status", "updatedReplicas");
  const available = numberAt(object, 0, "status", "availableReplicas");
  const replicas = numberAt(object, 0, "status", "replicas");
  const counts = { done: Math.min(available, updated), total: desired };
  if (generation(object) > numberAt(object, 0, "status", "observedGeneration")) {
    return { kind: "progressing", ...counts, message: "Waiting for deployment spec update to be observed..." };
  }
  if (findTimeout(object) !== undefined) {
    return { kind: "failed", ...counts, message: `deployment ${name} exceeded its progress deadline` };
  }
  const prefix = `Waiting for deployment ${name} rollout to finish:`;
  if (updated < desired) {
    const message = `${prefix} ${updated} out of ${desired} new replicas have been updated...`;
    return { kind: "progressing", ...counts, message };
  }
  if (replicas > updated) {
    const message = `${prefix} ${replicas - updated} old replicas are pending termination...`;
    return { kind: "progressing", ...counts, message };
  }
  if (available < updated) {
    const message = `${prefix} ${available} of ${updated} updated replicas are available...`;
    return { kind: "progressing", ...counts, message };
  }
  return { kind: "done", ...counts, message: `deployment ${name} successfully rolled out` };
}

/** Whether its progress deadline passed before its spec was last written. */
export function hasEarlierTimeout(object: Kube<V1Deployment>): boolean {
  const timedOutAt = Date.parse(textAt(findTimeout(object), "lastUpdateTime"));
  return listAt(object, "metadata", "managedFields").some(
    (entry) => textAt(entry, "subresource") !== "status" && Date.parse(textAt(entry, "time")) > timedOutAt,
  );
}

function findTimeout(object: Kube<V1Deployment>) {
  return listAt(object, "status", "conditions").find(
    (condition) =>
      textAt(condition, "type") === "Progressing" && textAt(condition, "reason") === "ProgressDeadlineExceeded",
  );
}

function daemonSetStatus(object: Kube<V1DaemonSet>): RolloutStatus {
  const name = JSON.stringify(textAt(object, "metadata", "name"));
  const desired = numberAt(object, 0, "status", "desiredNumberScheduled");
  const updated = numberAt(object, 0, "status", "updatedNumberScheduled");
  const available = numberAt(object, 0, "status", "numberAvailable");
  const counts = { done: Math.min(available, updated), total: desired };
  if (textAt(object, "spec", "updateStrategy", "type") !== "RollingUpdate") return unsupported(counts);
  if (generation(object) > numberAt(object, 0, "status", "observedGeneration")) {
    return { kind: "progressing", ...counts, message: "Waiting for daemon set spec update to be observed..." };
  }
  const prefix = `Waiting for daemon set ${name} rollout to finish:`;
  if (updated < desired) {
    return {
      kind: "progressing",
      ...counts,
      message: `${prefix} ${updated} out of ${desired} new pods have been updated...`,
    };
  }
  if (available < desired) {
    return {
      kind: "progressing",
      ...counts,
      message: `${prefix} ${available} of ${desired} updated pods are available...`,
    };
  }
  return { kind: "done", ...counts, message: `daemon set ${name} successfully rolled out` };
}

function statefulSetStatus(object: Kube<V1StatefulSet>): RolloutStatus {
  const desired = numberAt(object, 1, "spec", "replicas");
  const ready = numberAt(object, 0, "status", "readyReplicas");
  const updated = numberAt(object, 0, "status", "updatedReplicas");
  const counts = { done: ready, total: desired };
  if (textAt(object, "spec", "updateStrategy", "type") !== "RollingUpdate") return unsupported(counts);
  const observed = numberAt(object, 0, "status", "observedGeneration");
  if (observed === 0 || generation(object) > observed) {
    return { kind: "progressing", ...counts, message: "Waiting for statefulset spec update to be observed..." };
  }
  if (ready < desired) {
    return { kind: "progressing", ...counts, message: `Waiting for ${desired - ready} pods to be ready...` };
  }
  if (at(object, "spec", "updateStrategy", "rollingUpdate") !== undefined) return partitioned(object, desired, updated);
  const newest = textAt(object, "status", "updateRevision");
  const current = textAt(object, "status", "currentRevision");
  if (newest !== current) {
    const message = waitingForUpdates(updated, desired);
    return { kind: "progressing", done: updated, total: desired, message };
  }
  return { kind: "done", ...counts, message: updatedPods(desired, desired) };
}

// kubectl calls every StatefulSet's rollout “partitioned”, also at the default of 0, and ends a finished one in dots.
const waitingForUpdates = (updated: number, total: number): string =>
  `Waiting for the rollout to finish: ${updated} of ${counted(total, "pod")} updated...`;

const updatedPods = (updated: number, desired: number): string =>
  `${updated} of ${counted(desired, "pod")} updated and ready`;

function partitioned(object: Kube<V1StatefulSet>, desired: number, updated: number): RolloutStatus {
  const partition = at(object, "spec", "updateStrategy", "rollingUpdate", "partition");
  const total = typeof partition === "number" ? desired - partition : desired;
  const counts = { done: updated, total };
  if (typeof partition === "number" && updated < total) {
    const message = waitingForUpdates(updated, total);
    return { kind: "progressing", ...counts, message };
  }
  const heldBack = total < desired && updated < desired ? `; the partition ${partition} holds back the others` : "";
  return { kind: "done", ...counts, message: `${updatedPods(updated, desired)}${heldBack}` };
}

function unsupported(counts: { readonly done: number; readonly total: number }): RolloutStatus {
  return {
    kind: "unsupported",
    ...counts,
    message: "rollout status is only available for RollingUpdate strategy type",
  };
}

const generation = (object: JsonObject): number => numberAt(object, 0, "metadata", "generation");

// Reads how far the new revision of a workload has come, and whether it has failed.
import { at, type Json, type JsonObject, listAt, numberAt, textAt } from "../../../../core/json/json.ts";
import type { UnhealthyPod } from "../../../../core/ports/clusters.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { formatRolloutState, rolloutRevision, rolloutState } from "../../../../kubernetes/argo-rollout.ts";
import { rolloutStatus } from "../../../../kubernetes/rollout-status.ts";
import type { Part } from "./release.ts";

/** Returns the revision that the controller is working on, or null if it has not yet observed the last change. */
export function currentRevision(workload: JsonObject): string | null {
  const { kind, metadata, status } = workload;
  if (String(at(status, "observedGeneration")) !== String(at(metadata, "generation"))) return null;
  if (kind === "StatefulSet") return textAt(status, "updateRevision") || null;
  const annotation = kind === "Rollout" ? rolloutRevision : "deployment.kubernetes.io/revision";
  return textAt(metadata, "annotations", annotation) || null;
}

export const progressingCondition = (workload: JsonObject): Json | undefined =>
  listAt(workload, "status", "conditions").find((condition) => textAt(condition, "type") === "Progressing");

type Progress = Pick<Part, "state" | "done" | "total" | "says">;

export function nextPart(part: Part, workload: JsonObject, troubled: readonly UnhealthyPod[], now: number): Part {
  const revision = currentRevision(workload);
  if (revision === null) return part;
  if (revision !== part.revision) return { ...part, state: "replaced" };
  const progress = workload.kind === "Rollout" ? rolloutProgress(workload) : workloadProgress(part, workload);
  if (progress.state === "healthy") return { ...part, ...progress };
  const failure = progress.state === "failed" ? progress.says : podFailure(part, troubled, now);
  // A crashing pod runs between its crashes, so a failure lasts until the revision is healthy.
  if (part.state === "failed") return part;
  return { ...part, ...progress, ...(failure === null ? {} : { state: "failed", says: failure }) };
}

/** The status does not show which available pods are new. Old pods are assumed to be available. */
function podCounts({ spec, status }: JsonObject): Pick<Part, "done" | "total"> {
  const count = (field: string): number => numberAt(status, 0, field);
  const total = numberAt(spec, 1, "replicas");
  const available = at(status, "availableReplicas") === undefined ? count("readyReplicas") : count("availableReplicas");
  const old = count("replicas") - count("updatedReplicas");
  return { done: Math.max(0, Math.min(available - old, total)), total };
}

function workloadProgress({ podPrefix }: Part, workload: JsonObject): Progress {
  const counts = { ...podCounts(workload), says: "" };
  const { kind } = rolloutStatus(workload);
  if (kind === "done" || (kind === "unsupported" && counts.done >= counts.total))
    return { ...counts, state: "healthy" };
  if (kind === "unsupported")
    return { ...counts, state: "paused", says: "Its pods are replaced once they are deleted." };
  // After a rollback, the condition is about the previous revision for a moment.
  if (kind === "failed" && textAt(progressingCondition(workload), "message").includes(podPrefix.slice(0, -1)))
    return { ...counts, state: "failed", says: "It has exceeded its progress deadline." };
  return { ...counts, state: at(workload, "spec", "paused") === true ? "paused" : "rolling" };
}

function rolloutProgress(rollout: JsonObject): Progress {
  const state = rolloutState(rollout);
  const counts = { ...podCounts(rollout), says: "" };
  if (!state.isSeen) return { ...counts, state: "rolling" };
  if (state.isAborted || state.phase === "Degraded")
    return { ...counts, state: "failed", says: state.message || "It was aborted." };
  if (state.phase === "Healthy" && state.isStable) return { ...counts, state: "healthy" };
  return { ...counts, state: state.phase === "Paused" ? "paused" : "rolling", says: formatRolloutState(state) };
}

const cannotStart = /^(ImagePullBackOff|InvalidImageName|ErrImageNeverPull|CreateContainer(Config)?Error)$/;
/** One crash at start-up, such as while a database wakes up, is not a failure. */
const failingRestarts = 2;
/** This is a Deployment's default progress deadline. A StatefulSet has none of its own. */
const deadlineMs = 10 * minuteMs;

function podFailure(part: Part, troubled: readonly UnhealthyPod[], now: number): string | null {
  const pod = troubled.find(
    ({ workload, name, reason, restarts, sinceMs }) =>
      workload === `${part.kind}/${part.name}` &&
      reason !== "Terminating" &&
      (part.podPrefix === "" ? now - sinceMs > part.since - 1_000 : name.startsWith(part.podPrefix)) &&
      (cannotStart.test(reason) ||
        restarts >= failingRestarts ||
        (part.kind === "StatefulSet" && sinceMs > deadlineMs)),
  );
  return pod === undefined ? null : `New pods fail: ${pod.reason}.`;
}

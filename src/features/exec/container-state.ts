// Judges the container that runs a command in a Job or beside another one. The channel sees this, so it holds no output.

import type { V1ContainerStateTerminated, V1ContainerStatus, V1Job, V1Pod } from "@kubernetes/client-node";
import type { Json, JsonObject } from "../../core/json/json.ts";
import { isCommandPod } from "../../core/kube/command-pods.ts";
import { containerStatuses } from "../../core/kube/containers.ts";
import { at, type Kube, type KubeValue, listAt, numberAt, textAt } from "../../core/kube/fields.ts";
import { jobIsBeingDeleted } from "../../core/records/pod-command.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { formatDuration, minuteMs } from "../../core/time/duration.ts";
import { findCondition } from "../../kubernetes/find-condition.ts";
import { findHeldStart, isSidecarStatus } from "./held-start.ts";
import { commandResult } from "./result.ts";

export type CommandResult = JsonObject & { readonly message: string };

/** A text says what goes on while there is no result yet. */
export type ContainerState = string | CommandResult;

const notStarted = (why: string): CommandResult => commandResult({ kind: "not-started", why, isMissing: false }, 0);

/** Nothing runs any more, as far as the cluster knows. */
export const goneResult = (why: string): CommandResult => ({
  kind: "lost",
  message: `${why} The exit code is unknown. The command is not started again.`,
});

export function judgeContainer(pod: Kube<V1Pod>, container: string, now: number): ContainerState {
  const status = containerStatuses(pod, "all").find((item) => textAt(item, "name") === container);
  const end = at(status, "state", "terminated");
  if (end !== undefined) return judgeEnd(pod, end);
  const startedAt = Date.parse(textAt(status, "state", "running", "startedAt"));
  if (["Failed", "Succeeded"].includes(textAt(pod, "status", "phase"))) {
    const why = findInterruption(pod, Number.POSITIVE_INFINITY) ?? findFailedInit(pod) ?? "Its pod has ended.";
    // The last status of a lost node may be older than the start.
    const isStale = textAt(findCondition(pod, "DisruptionTarget", "True"), "reason") === "DeletionByPodGC";
    // A kubelet that restarts may reject a running pod, and drops the statuses of its containers then.
    const hasOnlyWaited =
      at(status, "state", "waiting") !== undefined && at(status, "lastState", "terminated") === undefined;
    return hasOnlyWaited && !isStale ? notStarted(why) : goneResult(why);
  }
  const name = textAt(pod, "metadata", "name");
  if (Number.isNaN(startedAt)) return judgeWait(pod, status, now);
  const minutes = Math.floor((now - startedAt) / minuteMs);
  return `Pod ${name}: running for ${minutes < 1 ? "less than a minute" : formatDuration(minutes * minuteMs)}`;
}

function judgeEnd(pod: Kube<V1Pod>, end: KubeValue<V1ContainerStateTerminated>): CommandResult {
  const reason = textAt(end, "reason");
  const finishedAt = Date.parse(textAt(end, "finishedAt"));
  if (reason === "StartError" || reason === "ContainerCannotRun") return notStarted(textAt(end, "message"));
  // The kubelet makes up the exit code 137 for a container that it can't find.
  if (reason === "ContainerStatusUnknown" || reason === "Unknown")
    return goneResult(findInterruption(pod, Number.POSITIVE_INFINITY) ?? "Its node lost track of the container.");
  const exitCode = numberAt(end, -1, "exitCode");
  const durationMs = finishedAt - Date.parse(textAt(end, "startedAt")) || 0;
  const result = commandResult({ kind: "exited", exitCode }, durationMs);
  const cause = reason === "OOMKilled" ? "It ran out of memory." : findInterruption(pod, finishedAt);
  // A program may answer SIGTERM with the exit code 0, though its work is not done.
  return cause === null ? result : { ...result, kind: "interrupted", message: `${cause} ${result.message}` };
}

/** Returns what had begun to end the pod by that time. Where no time is known, only the status tells a deadline. */
function findInterruption(pod: Kube<V1Pod>, byMs: number): string | null {
  const isBefore = (time: Json | undefined, plusSeconds = 0) => Date.parse(String(time)) + plusSeconds * 1_000 <= byMs;
  const disruption = findCondition(pod, "DisruptionTarget", "True");
  if (isBefore(at(disruption, "lastTransitionTime"))) return `Its pod was evicted (${textAt(disruption, "reason")}).`;
  const reason = textAt(pod, "status", "reason");
  if (reason === "Evicted") return "Its pod was evicted by its node.";
  const deadline = numberAt(pod, Number.NaN, "spec", "activeDeadlineSeconds");
  if (Number.isFinite(byMs) ? isBefore(at(pod, "status", "startTime"), deadline) : reason === "DeadlineExceeded")
    return `It reached its time limit of ${formatDuration(deadline * 1_000)}.`;
  const grace = numberAt(pod, 0, "metadata", "deletionGracePeriodSeconds");
  return isBefore(at(pod, "metadata", "deletionTimestamp"), -grace) ? "Its pod was deleted." : null;
}

function findFailedInit(pod: Kube<V1Pod>): string | null {
  const exitCode = (status: KubeValue<V1ContainerStatus>) => numberAt(status, 0, "state", "terminated", "exitCode");
  const failed = listAt(pod, "status", "initContainerStatuses").find(
    (status) => exitCode(status) !== 0 && !isSidecarStatus(pod, status),
  );
  if (failed === undefined) return null;
  return `The init container ${textAt(failed, "name")} ended with exit code ${exitCode(failed)}.`;
}

function judgeWait(pod: Kube<V1Pod>, status: KubeValue<V1ContainerStatus> | undefined, now: number): ContainerState {
  const reason = textAt(status, "state", "waiting", "reason");
  const held = findCondition(pod, "Initialized", "True") === undefined ? findHeldStart(pod, now) : null;
  // The sidecar may still come up before the Job is gone, so the outcome is unknown.
  if (held?.isStuck && isCommandPod(pod)) {
    const hint = "The application does not run in a Job. If the sidecar needs it, try --no-wait.";
    return {
      kind: "lost",
      isStuck: true,
      message: `The command has not started: ${held.why}. ${jobIsBeingDeleted} ${hint}`,
    };
  }
  const why = textAt(findCondition(pod, "PodScheduled", "False"), "message") || held?.why || reason || "Pending";
  return `Pod ${textAt(pod, "metadata", "name")}: the command waits to start (${redact(why).slice(0, 300)})`;
}

/** For a Job that has no pod. */
export function judgeJob(job: Kube<V1Job> | null): ContainerState {
  if (job === null || at(job, "metadata", "deletionTimestamp") !== undefined) return goneResult("Its Job was deleted.");
  if (findCondition(job, "Complete", "True") !== undefined)
    return { kind: "exited", exitCode: 0, message: "Exit code 0. Its pod is gone." };
  const failed = findCondition(job, "Failed", "True");
  if (failed === undefined) return `Job ${textAt(job, "metadata", "name")} has no pod. Its events say why`;
  const isLate = textAt(failed, "reason") === "DeadlineExceeded";
  if (isLate && numberAt(job, 0, "status", "failed") === 0) return notStarted("Its Job got no pod in time.");
  return goneResult(
    isLate ? "Its Job reached its time limit, and deleted its pod." : "Its pod was deleted or evicted.",
  );
}

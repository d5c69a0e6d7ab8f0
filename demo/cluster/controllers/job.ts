// The Job controller: creates pods until enough have succeeded, too many have failed, or its time is up.
import { dayMs } from "../../../src/core/time/duration.ts";
import { asNumber, asObject, asObjects, asString, at, type JsonObject } from "../json.ts";
import { controllerOf, type KubeObject, keyOf } from "../object.ts";
import {
  type ControllerContext,
  condition,
  isPodActive,
  isPodReady,
  kindOf,
  now,
  nowMs,
  numberAt,
  owned,
  record,
  setStatus,
  specOf,
} from "./context.ts";
import { makePod } from "./pod-maker.ts";

const RESOURCE = "batch/jobs";
const COMPONENT = "job-controller";

const phaseIs =
  (phase: string) =>
  (pod: KubeObject): boolean =>
    asString(at(pod, "status", "phase")) === phase;

interface Failure {
  readonly reason: string;
  readonly message: string;
}

function failureOf(job: KubeObject, pods: readonly KubeObject[], leftMs: number): Failure | undefined {
  const limit = numberAt(job, "spec", "backoffLimit");
  const restarts = pods
    .filter((pod) => isPodActive(pod) && specOf(pod).restartPolicy === "OnFailure")
    .flatMap((pod) =>
      ["initContainerStatuses", "containerStatuses"].flatMap((list) => asObjects(at(pod, "status", list))),
    )
    .reduce((sum, status) => sum + asNumber(status.restartCount), 0);
  if (pods.filter(phaseIs("Failed")).length > limit || restarts >= Math.max(limit, 1))
    return { reason: "BackoffLimitExceeded", message: "Job has reached the specified backoff limit" };
  return leftMs > 0
    ? undefined
    : { reason: "DeadlineExceeded", message: "Job was active longer than specified deadline" };
}

function timeLeftMs(context: ControllerContext, job: KubeObject): number {
  const { activeDeadlineSeconds: seconds, suspend } = specOf(job);
  if (typeof seconds !== "number" || suspend === true) return Number.POSITIVE_INFINITY;
  return Date.parse(asString(at(job, "status", "startTime"), now(context))) + seconds * 1000 - nowMs(context);
}

export function reconcileJob(context: ControllerContext, job: KubeObject): void {
  if (job.metadata.deletionTimestamp !== undefined) return;
  const end = condition(job, "Complete") ?? condition(job, "Failed");
  if (end !== undefined) {
    deleteAfterTtl(context, job, Date.parse(asString(end.lastTransitionTime)));
    return;
  }
  const pods = owned(context, "/pods", job);
  const succeeded = pods.filter(phaseIs("Succeeded")).length;
  const failed = pods.filter(phaseIs("Failed")).length;
  const active = pods.filter(isPodActive);
  const completions = asNumber(at(job, "spec", "completions"), 1);
  const isComplete = succeeded >= completions;
  const leftMs = timeLeftMs(context, job);
  // Node's timers overflow after 24 days.
  if (leftMs > 0 && Number.isFinite(leftMs)) context.again(RESOURCE, keyOf(job), Math.min(leftMs, dayMs));
  const failure = isComplete ? undefined : failureOf(job, pods, leftMs);
  const isFailed = failure !== undefined;
  const suspended = specOf(job).suspend === true;
  const wanted =
    isComplete || isFailed || suspended ? 0 : Math.min(numberAt(job, "spec", "parallelism"), completions - succeeded);
  for (let missing = wanted - active.length; missing > 0; missing -= 1)
    makePod(context, { owner: job, component: COMPONENT, template: asObject(specOf(job).template) });
  for (const pod of active.slice(wanted)) context.registry.delete(kindOf(context, "/pods"), keyOf(pod), {});
  const counts = {
    active: owned(context, "/pods", job).filter(isPodActive).length,
    succeeded,
    failed: failed + (isFailed ? active.length : 0),
    ready: active.slice(0, wanted).filter(isPodReady).length,
  };
  setStatus(context, RESOURCE, job, statusOf(context, job, { ...counts, isComplete, failure, suspended }));
  if (isComplete) tellCronJob(context, job);
  if (isComplete)
    record(context, job, { type: "Normal", reason: "Completed", message: "Job completed", component: COMPONENT });
  if (isFailed) record(context, job, { type: "Warning", ...failure, component: COMPONENT });
}

/** The TTL controller (pkg/controller/ttlafterfinished). */
function deleteAfterTtl(context: ControllerContext, job: KubeObject, endedAt: number): void {
  const seconds = specOf(job).ttlSecondsAfterFinished;
  if (typeof seconds !== "number") return;

  const leftMs = endedAt + seconds * 1000 - nowMs(context);
  if (leftMs > 0) context.again(RESOURCE, keyOf(job), Math.min(leftMs, dayMs));
  else context.registry.delete(kindOf(context, RESOURCE), keyOf(job), {});
}

/** Also of a Job that was started by hand (pkg/controller/cronjob/cronjob_controllerv2.go). */
function tellCronJob(context: ControllerContext, job: KubeObject): void {
  const owner = controllerOf(job);
  const key = { namespace: job.metadata.namespace ?? "", name: asString(owner?.name) };
  const cron = context.registry.storage.get("batch/cronjobs", key);
  if (cron === undefined || cron.metadata.uid !== owner?.uid) return;
  setStatus(context, "batch/cronjobs", cron, { ...asObject(cron.status), lastSuccessfulTime: now(context) });
}

interface Counts {
  readonly active: number;
  readonly succeeded: number;
  readonly failed: number;
  readonly ready: number;
  readonly isComplete: boolean;
  readonly failure: Failure | undefined;
  readonly suspended: boolean;
}

function statusOf(context: ControllerContext, job: KubeObject, counts: Counts): JsonObject {
  const time = now(context);
  const made = (type: string, reason: string, message: string): JsonObject => ({
    type,
    status: "True",
    lastProbeTime: time,
    lastTransitionTime: time,
    reason,
    message,
  });
  const { failure } = counts;
  const reached = "Reached expected number of succeeded pods";
  const conditions = [
    ...asObjects(at(job, "status", "conditions")).filter((one) => one.type !== "Suspended"),
    ...(counts.isComplete
      ? [made("SuccessCriteriaMet", "CompletionsReached", reached), made("Complete", "CompletionsReached", reached)]
      : []),
    ...(failure === undefined
      ? []
      : ["FailureTarget", "Failed"].map((type) => made(type, failure.reason, failure.message))),
    ...(counts.suspended ? [made("Suspended", "JobSuspended", "Job suspended")] : []),
  ];
  const count = (number: number): number | undefined => (number === 0 ? undefined : number);
  return {
    ...(counts.suspended ? {} : { startTime: asString(at(job, "status", "startTime"), time) }),
    active: count(counts.active),
    succeeded: count(counts.succeeded),
    failed: count(counts.failed),
    ready: counts.ready,
    terminating: 0,
    uncountedTerminatedPods: {},
    ...(counts.isComplete ? { completionTime: time } : {}),
    ...(conditions.length === 0 ? {} : { conditions }),
  };
}

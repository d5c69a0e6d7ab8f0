// Reads from the watch caches which workloads of a namespace are unwell, and which symptoms are worth a diagnosis.
import { at, numberAt, textAt } from "../../../../core/json/json.ts";
import type { KubeObject } from "../../../../core/kube/kube.ts";
import type { UnhealthyPod, WorkloadRow } from "../../../../core/ports/clusters.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { rolloutState } from "../../../../kubernetes/argo-rollout.ts";

export interface Symptom {
  /** `Deployment/checkout`, or `Pod/debug` for a pod without a controller. */
  readonly workload: string;
  /** The same while one fault wavers, as between Error and CrashLoopBackOff. */
  readonly id: string;
  /** How long it has lasted; null where the cluster does not say. */
  readonly ageMs: number | null;
  /** From this age on it is worth a diagnosis. */
  readonly fromMs: number;
  /** From this age on it is history. */
  readonly untilMs?: number;
  /** It is an error, and no slow start looks like it. */
  readonly isError: boolean;
}

/** The topic `jobs` tells of these. A pod that a pod owns is an executor of Spark. */
export const isOfJob = (workload: string): boolean => /^(?:Job|SparkApplication|Pod)\//.test(workload);

/** A registry that fails once, or a Secret that comes just after its pods, is no problem. */
const retriedMs = 20_000;
/** A rollout at its quota waits for old pods to end, which takes 30 s by default. */
const stalledMs = 45_000;

export function podSymptoms({ name, workload: owner, reason, restarts, sinceMs, hasEnded }: UnhealthyPod): Symptom[] {
  if (isOfJob(owner)) return [];
  const symptom = (what: string, fromMs: number, isError: boolean): Symptom => ({
    workload: owner || `Pod/${name}`,
    id: `${name} ${what}`,
    ageMs: sinceMs,
    fromMs,
    isError,
  });
  // A failed pod stays for days after it was replaced. It matters only if its successor fails too.
  if (hasEnded)
    return /^(?:Deployment|Rollout|\w+Set)\//.test(owner)
      ? [{ ...symptom("ended", 2 * minuteMs, false), untilMs: 5 * minuteMs }]
      : [];
  if (reason === "CrashLoopBackOff") return [symptom("crashes", 0, true)];
  if (/^(?:Error|OOMKilled|StartError|ContainerCannotRun|ExitCode:.*)$/.test(reason))
    return [symptom("crashes", restarts >= 2 ? 10_000 : minuteMs, true)];
  if (reason.includes("Image")) return [symptom("image", retriedMs, true)];
  return [reason.endsWith("Error") ? symptom(reason, retriedMs, true) : symptom(reason, 30_000, false)];
}

/** These also show problems without an unhealthy pod, such as a quota that refuses new pods. */
export function workloadSymptoms({ object, health, ready, desired, updated, says }: WorkloadRow): Symptom[] {
  if (health !== "stuck" && health !== "progressing" && ready >= desired) return [];
  const isLate = health === "stuck" && says.endsWith("exceeded its progress deadline");
  return [
    {
      workload: `${object.kind.kind}/${object.name}`,
      id: isLate ? "late" : `${health} ${ready} ${updated} ${desired}`,
      ageMs: null,
      fromMs: isLate ? 0 : health === "stuck" || ready < desired ? stalledMs : Number.POSITIVE_INFINITY,
      isError: health === "stuck",
    },
  ];
}

export interface RolloutRow {
  readonly workload: string;
  /** The Deployment that its `workloadRef` names. */
  readonly deployment: string | null;
  readonly symptoms: readonly Symptom[];
}

export function rolloutRow(rollout: KubeObject): RolloutRow {
  const workload = `Rollout/${textAt(rollout, "metadata", "name")}`;
  const { phase, isSeen, revision } = rolloutState(rollout);
  const [ready, desired] = [numberAt(rollout, 0, "status", "readyReplicas"), numberAt(rollout, 1, "spec", "replicas")];
  const isError = phase === "Degraded" && isSeen;
  const id = isError ? `degraded ${revision}` : `${phase} ${revision} ${ready} ${desired}`;
  const isWell = ready >= desired && !["Degraded", "Progressing"].includes(phase);
  const referred = at(rollout, "spec", "workloadRef");
  return {
    workload,
    deployment: textAt(referred, "kind") === "Deployment" ? `Deployment/${textAt(referred, "name")}` : null,
    symptoms: isWell ? [] : [{ workload, id, ageMs: null, fromMs: isError ? 0 : stalledMs, isError }],
  };
}

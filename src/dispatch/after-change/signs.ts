// Sorts the symptoms of a workload into those since a change and earlier ones, and its pods into new and old. Pure.

import type { KubeObject } from "../../core/kube/kube.ts";
import { metadataName } from "../../core/kube/object-fields.ts";
import type { PodsBefore, PodTrouble } from "../../core/records/after-change.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type Container, containersOf, isActivePod, runLengthMs } from "../../kubernetes/health/containers.ts";
import { revisionOfPod } from "../../kubernetes/health/pod-past.ts";
import type { Health, Symptom } from "../../kubernetes/health/symptom.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import type { CheckTiming } from "./finding.ts";
import { exitsByDesign, findRepeatedExit, isBetweenRuns } from "./usual-exits.ts";

export interface PodsNow {
  readonly health: Health;
  /** Includes failed pods. */
  readonly pods: readonly KubeObject[];
  readonly events: readonly KubeObject[];
  /** Only the number of pods was changed. */
  readonly isScale: boolean;
  /** Whether unchanged pods of other workloads in its namespace have begun to fail. null: they could not be read. */
  readonly neighboursFail: boolean | null;
}

/** A symptom that is there, or has happened, since the change. */
export interface Sign extends Symptom {
  readonly trouble: PodTrouble;
  /** The pod belongs to the change. After a scale, all pods do. */
  readonly isOfChange: boolean;
  /** Its pod was created since the change, or is gone. */
  readonly isYoung: boolean;
  /** How long it has lasted, counted from the change at the earliest. */
  readonly lastedMs: number;
  /** Absent if the pod is gone, or the sign is the workload's. */
  readonly object: KubeObject | undefined;
  readonly status: Container | undefined;
  /** This many restarts are normal, because pods had them before too. */
  readonly usualRestarts: number;
  /** It is an exit that the old pods had too, and about as often. */
  readonly isUsual: boolean;
}

export interface Signs extends PodsNow {
  readonly before: PodsBefore;
  readonly moment: CheckTiming;
  readonly signs: readonly Sign[];
  /** The pods that run or should run, split by whether they belong to the change. */
  readonly changed: readonly KubeObject[];
  readonly unchanged: readonly KubeObject[];
  /** Containers have exited without an error, as the old ones did. Those exits are not among the signs. */
  readonly hasExitsByDesign: boolean;
  /** How many pods are not ready only because of such an exit. */
  readonly betweenRuns: number;
}

/** Kubernetes keeps times in whole seconds. */
const isAfterStart = (ms: number | null, { startedAt }: CheckTiming): boolean => (ms ?? 0) > startedAt - 1_000;

export function findSigns(before: PodsBefore, now: PodsNow, moment: CheckTiming): Signs {
  const isYoung = (pod: KubeObject | undefined): boolean =>
    pod === undefined || isAfterStart(momentAt(pod, "metadata", "creationTimestamp"), moment);
  // An autoscaler also adds pods of the old revision.
  const isOfChange = (revision: string, pod: KubeObject | undefined): boolean =>
    now.isScale || (before.revision !== undefined && revision !== "" ? revision !== before.revision : isYoung(pod));
  const byName = new Map(now.pods.map((pod) => [metadataName(pod), pod]));
  const all = now.health.symptoms
    .filter(({ isPresent, lastAt }) => isPresent || isAfterStart(lastAt, moment))
    .map((symptom): Sign => {
      const object = byName.get(symptom.pod);
      const status = object && containersOf(object).find(({ name }) => name === symptom.container);
      const trouble = findTrouble(symptom);
      const repeated = object && status && findRepeatedExit(before, object, status);
      return {
        ...symptom,
        trouble,
        isOfChange: isOfChange(symptom.revision, object),
        isYoung: isYoung(object),
        lastedMs: moment.now - Math.max(symptom.since ?? 0, moment.startedAt),
        object,
        status,
        usualRestarts: (isYoung(object) ? before.startRestarts : before.mostRestarts) ?? 0,
        isUsual: trouble === "restarts" && repeated !== undefined,
      };
    });

  // Exits that were trouble before the change stay so, or the verdict would be "Better".
  const wasWell = !troublesBefore(before).includes("restarts");
  const isByDesign = ({ object, status }: Sign): boolean =>
    wasWell && object !== undefined && status !== undefined && exitsByDesign(before, object, status, moment.now);
  const signs = all.filter((sign) => !isByDesign(sign));

  const active = now.pods.filter(isActivePod);
  const changed = active.filter((pod) => isOfChange(revisionOfPod(pod), pod));
  return {
    ...now,
    before,
    moment,
    signs,
    changed,
    unchanged: active.filter((pod) => !changed.includes(pod)),
    hasExitsByDesign: signs.length < all.length,
    betweenRuns: wasWell ? active.filter((pod) => isBetweenRuns(before, pod, moment.now)).length : 0,
  };
}

const troubles: Readonly<Record<Symptom["kind"], PodTrouble>> = {
  "crash-loop": "restarts",
  restarts: "restarts",
  "out-of-memory": "restarts",
  evicted: "evictions",
  "cannot-start": "start",
  "not-ready": "readiness",
  flapping: "readiness",
  "node-restart": "room",
  "no-node": "room",
  stuck: "room",
};

/** CrashLoopBackOff counts as restarts even if the command does not exist, or the kubelet kept no record of the exit. */
export const findTrouble = ({ kind, reason }: Symptom): PodTrouble =>
  reason === "CrashLoopBackOff" ? "restarts" : troubles[kind];

/** Returns the problems from before the change. Without `troubles`, they are derived from the figures. */
export const troublesBefore = ({
  troubles: stored,
  restarting,
  stuck,
  ready,
  total,
}: PodsBefore): readonly PodTrouble[] => [
  ...new Set<PodTrouble>([
    ...(restarting > 0 ? (["restarts"] as const) : []),
    ...(stuck > 0 ? (["start"] as const) : []),
    ...(stored ?? []),
    ...(total > 0 && ready === 0 ? (["readiness"] as const) : []),
  ]),
];

/** A container without a probe is ready between its exits. It has got over them once it has run twice as long. */
export const mayExitAgain = ({ trouble, status }: Sign, { now }: CheckTiming): boolean =>
  trouble === "restarts" &&
  status?.lastEnd != null &&
  now - (status.runsSince ?? now) < Math.min(2 * runLengthMs(status.lastEnd), 2 * minuteMs);

/** A program that only waits for a proxy or a database gives up sooner. */
const startExitMs = 5_000;

export const hasRunAndExited = (sign: Sign, moment: CheckTiming): boolean =>
  sign.status?.lastEnd != null &&
  runLengthMs(sign.status.lastEnd) >= startExitMs &&
  sign.count > sign.usualRestarts &&
  mayExitAgain(sign, moment);

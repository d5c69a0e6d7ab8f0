// Counts the pods of a workload that are ready, keep restarting or can't start.
import { type JsonObject, textAt } from "../core/json/json.ts";
import { containerStatuses } from "../core/kube/containers.ts";
import type { PodSummary } from "../core/kube/pod-summary.ts";
import type { PodFigures } from "../core/records/after-change.ts";
import { minuteMs } from "../core/time/duration.ts";
import { startFailures } from "./pod-state.ts";

/** Longer than the kubelet's longest back-off of five minutes. */
const recentMs = 15 * minuteMs;

/** When a container last ended before a restart, in seconds since the epoch; 0 if none did. */
export function restartedSeconds(pod: JsonObject): number {
  const containers = containerStatuses(pod, "init-first");
  const ends = containers.map(
    (container) => Date.parse(textAt(container, "lastState", "terminated", "finishedAt")) || 0,
  );
  return Math.trunc(Math.max(0, ...ends) / 1_000);
}

const isCounted = ({ phase, reason }: PodSummary): boolean =>
  reason !== "Terminating" && phase !== "Succeeded" && phase !== "Failed";

const isStuck = ({ reason }: PodSummary): boolean => reason !== "CrashLoopBackOff" && startFailures.has(reason);

/** One restart is not a sign of trouble, because many programs exit once while a dependency is still starting. */
function isRestarting(pod: PodSummary, now: number): boolean {
  if (pod.reason === "CrashLoopBackOff") return true;
  return pod.restarts >= 2 && !isStuck(pod) && pod.restartedSeconds * 1_000 >= now - recentMs;
}

export function podFigures(all: readonly PodSummary[], now: number): PodFigures {
  const pods = all.filter(isCounted);
  return {
    total: pods.length,
    ready: pods.filter(({ ready }) => ready).length,
    restarting: pods.filter((pod) => isRestarting(pod, now)).length,
    stuck: pods.filter(isStuck).length,
  };
}

// Finds the exits that a workload's containers had before a change, and tells whether a later one is like them. Pure.

import type { KubeObject } from "../../core/kube/kube.ts";
import type { PodEnding } from "../../core/kube/pod-past.ts";
import type { PodsBefore, UsualExit } from "../../core/records/after-change.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { changedAt } from "../../kubernetes/health/conditions.ts";
import { type Container, containersOf, isLost, runLengthMs } from "../../kubernetes/health/containers.ts";
import { graceMs } from "../../kubernetes/health/pod-symptoms.ts";

/** A container that exits sooner than this after each start is usually seen in the waiting state. */
export const shortRunMs = minuteMs / 2;

/** The kubelet doubles its wait before each restart, between these bounds. */
const backOffMs = { first: 10_000, max: 5 * minuteMs };

/** Returns one entry for each container and way to exit, with the shortest run and the slowest start of any pod. */
export function findUsualExits(pods: readonly KubeObject[], now: number): readonly UsualExit[] {
  const all = pods.flatMap((pod) => containersOf(pod).flatMap((container) => usualExitOf(pod, container, now) ?? []));
  const alike = Map.groupBy(all, ({ container, reason, exitCode }) => `${container} ${reason} ${exitCode}`);

  return [...alike.values()].map((group) => group.reduce(mergeExits));
}

function mergeExits(a: UsualExit, b: UsualExit): UsualExit {
  return { ...a, runMs: Math.min(a.runMs, b.runMs), startMs: Math.max(a.startMs, b.startMs) };
}

function usualExitOf(pod: KubeObject, container: Container, now: number): UsualExit | null {
  const { name, lastEnd, isInit, isSidecar, isReady, runsSince } = container;
  if (lastEnd === null || isLost(lastEnd) || (isInit && !isSidecar)) return null;

  const lastRunMs = runLengthMs(lastEnd);
  const hasStoppedExiting = now - (runsSince ?? now) >= 2 * lastRunMs;
  const isExitAtStart = countExits(container) < 2 && lastRunMs < shortRunMs;
  if (hasStoppedExiting || isExitAtStart) return null;

  const runMs = Math.min(lastRunMs, msUntilExit(container, lastEnd) / countExits(container));
  const readyAt = changedAt(pod, "Ready") ?? 0;
  const startMs = isReady && runsSince !== null ? Math.max(0, readyAt - runsSince) : 0;
  return { container: name, reason: lastEnd.reason, exitCode: lastEnd.exitCode, runMs: Math.round(runMs), startMs };
}

/** Returns the exit from before the change that the container's last one repeats, unless it comes twice as soon. */
export function findRepeatedExit(
  { usualExits = [] }: PodsBefore,
  pod: KubeObject,
  container: Container,
): UsualExit | undefined {
  const { name, lastEnd, isReady } = container;
  if (lastEnd === null) return undefined;

  // A run that never became ready did no work, however it ended.
  const wasReady = isReady || (changedAt(pod, "Ready") ?? 0) > (lastEnd.startedAt ?? 0);
  if (!wasReady) return undefined;

  return usualExits.find(
    (usual) =>
      usual.container === name &&
      usual.reason === lastEnd.reason &&
      usual.exitCode === lastEnd.exitCode &&
      2 * typicalRunMs(container, lastEnd) > usual.runMs,
  );
}

/** Runs differ in length, so one shorter run among long ones is no change. An exit right after the start is. */
function typicalRunMs(container: Container, lastEnd: PodEnding): number {
  const lastRunMs = runLengthMs(lastEnd);
  if (lastRunMs < shortRunMs) return lastRunMs;

  const exits = countExits(container);
  const waits = Array.from({ length: exits - 1 }, (_, index) => Math.min(backOffMs.max, backOffMs.first * 2 ** index));
  const waitedMs = waits.reduce((sum, ms) => sum + ms, 0);
  return Math.max(lastRunMs, (msUntilExit(container, lastEnd) - waitedMs) / exits);
}

const countExits = ({ restarts, state }: Container): number => Math.max(1, restarts + (state === "running" ? 0 : 1));

const msUntilExit = ({ podStart }: Container, { finishedAt }: PodEnding): number => (finishedAt ?? 0) - (podStart ?? 0);

/** Whether the container has exited without an error as the old ones did, and is ready again or about to be. */
export function exitsByDesign(before: PodsBefore, pod: KubeObject, container: Container, now: number): boolean {
  const { end, isReady, state, waits, runsSince } = container;
  const usual = findRepeatedExit(before, pod, container);
  if (usual === undefined || end !== null) return false;
  if (isReady) return true;

  if (state === "running") return now - (runsSince ?? 0) < Math.max(graceMs.notReady, 1.5 * usual.startMs);
  return state === "terminated" || waits === "CrashLoopBackOff";
}

/** Whether the pod is out of service only because containers exit by design. */
export function isBetweenRuns(before: PodsBefore, pod: KubeObject, now: number): boolean {
  const unready = containersOf(pod).filter(({ isReady, isInit, isSidecar }) => !isReady && (isSidecar || !isInit));
  return unready.length > 0 && unready.every((container) => exitsByDesign(before, pod, container, now));
}

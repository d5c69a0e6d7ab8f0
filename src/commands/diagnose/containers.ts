// Reads a pod's containers, each with its spec and status, and decides whether one is failing.
import { at, isJsonObject, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import { momentAt } from "./times.ts";

export interface Container {
  readonly name: string;
  readonly isInit: boolean;
  readonly spec: Json;
  readonly isReady: boolean;
  readonly restarts: number;
  /** The waiting reason, with its message in `waitsBecause`; "" if the container is not waiting. */
  readonly waits: string;
  readonly waitsBecause: string;
  /** The last termination, of this run or the one before; null if it never terminated, or exited cleanly. */
  readonly end: Ending | null;
}

interface Ending {
  readonly reason: string;
  readonly exitCode: number;
  readonly message: string;
  readonly startedAt: number | null;
  readonly finishedAt: number | null;
}

/** Most checks ask for the same pods. */
const known = new WeakMap<KubeObject, readonly Container[]>();

export function containersOf(pod: KubeObject): readonly Container[] {
  const found = known.get(pod) ?? [
    ...some(pod, "initContainers", "initContainerStatuses"),
    ...some(pod, "containers", "containerStatuses"),
  ];
  known.set(pod, found);
  return found;
}

function some(pod: KubeObject, specs: string, statuses: string): readonly Container[] {
  return listAt(pod, "spec", specs).map((spec) => {
    const name = textAt(spec, "name");
    const status = listAt(pod, "status", statuses).find((one) => textAt(one, "name") === name);
    return {
      name,
      spec,
      isInit: specs === "initContainers",
      isReady: at(status, "ready") === true,
      restarts: numberAt(status, 0, "restartCount"),
      waits: textAt(status, "state", "waiting", "reason"),
      waitsBecause: textAt(status, "state", "waiting", "message"),
      end: endingOf(status),
    };
  });
}

function endingOf(status: Json | undefined): Ending | null {
  const ended = [at(status, "state", "terminated"), at(status, "lastState", "terminated")].find(isJsonObject);
  if (ended === undefined) return null;
  const exitCode = numberAt(ended, 0, "exitCode");
  const reason = textAt(ended, "reason");
  if (exitCode === 0 && reason !== "OOMKilled") return null;
  return {
    reason,
    exitCode,
    message: textAt(ended, "message").trim(),
    startedAt: momentAt(ended, "startedAt"),
    finishedAt: momentAt(ended, "finishedAt"),
  };
}

/** Whether a container fails now, and not only once some days ago. */
export function isFailing(container: Container, now: number): boolean {
  if (container.isReady && container.restarts < 3) return false;
  if (!container.isReady) return container.waits !== "" || container.end !== null;
  const ended = container.end?.finishedAt ?? 0;
  return now - ended < recentMs;
}

/** A container that has run this long since its last termination is healthy again. */
const recentMs = 10 * minuteMs;

const youngMs = 2 * hourMs;

/**
 * Estimates when a running container first terminated: the status has only the last termination and the restart count.
 * Returns null for an older pod, whose restarts may be from last week.
 */
export function firstEndOf(pod: KubeObject, { waits, restarts, end }: Container): number | null {
  const [start, last] = [momentAt(pod, "status", "startTime"), end?.finishedAt ?? null];
  if (start === null || last === null || waits !== "" || restarts < 2 || last - start > youngMs) return null;
  return start + Math.round((last - start) / restarts / 1_000) * 1_000;
}

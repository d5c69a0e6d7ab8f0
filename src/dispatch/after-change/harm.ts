// Finds harm to a change's pods that is certain enough to trigger an undo, unless something else explains it. Pure.

import { textAt } from "../../core/json/json.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { runLengthMs } from "../../kubernetes/health/containers.ts";
import { isOverOwnLimit } from "../../kubernetes/health/pod-past.ts";
import { graceMs } from "../../kubernetes/health/pod-symptoms.ts";
import { eventPod } from "../../kubernetes/health/workload-history.ts";
import { scaleToWindow } from "./finding.ts";
import type { Sign, Signs } from "./signs.ts";
import { shortRunMs } from "./usual-exits.ts";

export interface Harm {
  /** A short phrase, such as "pods restart". */
  readonly message: string;
  readonly signs: readonly Sign[];
}

/** A new node, or a slow program, may take this long. */
export const slowStartMs = 5 * minuteMs;
/** While no pod is ready, the bot waits only this long. */
const outageMs = 3 * minuteMs;

/** Pass `patience` 0 for a rollout that has already failed, to skip the grace periods. */
export function findHarm(evidence: Signs, patience: 0 | 1 = 1): Harm | null {
  const changeSigns = evidence.signs.filter(({ isOfChange }) => isOfChange);
  const crashing = changeSigns.filter((sign) => keepsExiting(sign, evidence, patience));
  if (crashing.length > 0) {
    const isMemory = crashing.every(({ kind }) => kind === "out-of-memory");
    return { message: isMemory ? "pods restart, killed for memory" : "pods restart", signs: crashing };
  }
  const waitedMs = patience * Math.min(graceMs.cannotStart, evidence.moment.windowMs / 10);
  const stuck = changeSigns.filter(({ trouble, lastedMs }) => trouble === "start" && lastedMs >= waitedMs);
  if (stuck.length > 0) {
    const isImage = stuck.every(({ reason }) => reason.includes("Image"));
    return { message: isImage ? "pods can't pull their image" : "pods can't start", signs: stuck };
  }
  const evicted = changeSigns.filter((sign) => isOverDiskLimit(sign, evidence));
  // Pods that are evicted together may have hit one large request, so wait to see if their replacements are evicted too.
  const times = evicted.map(({ lastAt }) => lastAt);
  if (
    Math.max(...times) - Math.min(...times) >= scaleToWindow(minuteMs, evidence.moment) &&
    evicted.length > evidence.health.desired
  )
    return { message: "pods are evicted for their disk limit", signs: evicted };
  const unready = changeSigns.filter((sign) => staysUnready(sign, evidence, patience));
  if (unready.length === 0) return null;
  return { message: evidence.health.ready === 0 ? "no pod is ready" : "pods are not ready", signs: unready };
}

/** Many programs exit a few times while their dependencies start. The fourth exit comes after half a minute. */
function keepsExiting(sign: Sign, { moment }: Signs, patience: number): boolean {
  const { trouble, level, kind, status, usualRestarts, lastedMs } = sign;
  if (trouble !== "restarts" || level !== "failing" || status === undefined) return false;
  const restarts = status.restarts - usualRestarts;
  if (status.state !== "running")
    return restarts >= 3 || (restarts >= 2 * patience && lastedMs >= patience * scaleToWindow(minuteMs, moment));
  // The container runs for a while between exits, so it may never be seen in the waiting state.
  const hasRun = status.lastEnd !== null && runLengthMs(status.lastEnd) >= shortRunMs;
  return hasRun && restarts >= (kind === "out-of-memory" ? 2 : 3);
}

/** An eviction because a node ran short is not the pod's fault. */
function isOverDiskLimit({ kind, level, pod, object }: Sign, { events }: Signs): boolean {
  if (kind !== "evicted" || level !== "failing") return false;
  const podEvents = events.filter((event) => eventPod(event) === pod).map((event) => textAt(event, "message"));
  return [textAt(object, "status", "message"), ...podEvents].some(isOverOwnLimit);
}

/** Only a started container counts, because a lost node, a volume or a readiness gate is not its fault. */
function staysUnready(sign: Sign, { moment, health, before }: Signs, patience: number): boolean {
  const { trouble, isPresent, level, status } = sign;
  // The wait for a volume or an image is not part of its start.
  const lastedMs = Math.min(sign.lastedMs, moment.now - (status?.runsSince ?? 0));
  if (!isPresent || (trouble !== "readiness" && trouble !== "restarts")) return false;
  if (status === undefined || (status.state !== "running" && status.restarts === 0)) return false;
  if (lastedMs < 1.5 * (before.startMs ?? 0)) return false;
  if (patience === 0) return true;
  const limitMs = health.ready === 0 ? outageMs : slowStartMs;
  // A rollout has a deadline of its own, and a short window does not make a start quicker.
  if (moment.state === "verifying") return level === "failing" && health.ready === 0 && lastedMs >= limitMs;
  return level === "failing" && lastedMs >= scaleToWindow(limitMs, moment);
}

// Lists the writes that may have caused a harm. Every recent write may have, unless evidence clears it.

import type { HarmOnset, Write } from "../../core/records/workload-history.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import { findStanding, isSameObject } from "./fields.ts";

/** Kubernetes keeps times in whole seconds. */
export const roundingMs = 1_000;
/** New pods take over within this time. */
const takeOverMs = 30_000;
/** A write to another object, such as the release of a callee, may take this long to arrive. */
const arrivalMs = 90_000;
/** Pods and metrics show the result of a write within this time. */
const settleMs = 2 * minuteMs;

/** Oldest first. `windowMs` is how long after its end a write counts as recent. */
export function findSuspects(writes: readonly Write[], harm: HarmOnset, windowMs: number): readonly Write[] {
  const earlier = writes.filter((write) => write.effect !== "none" && cameBefore(write, harm));
  const isRecent = ({ endedAt }: Write): boolean => endedAt === null || endedAt + windowMs >= harm.from;
  const recent = earlier.filter(isRecent);
  const inPlace = earlier
    .filter((write) => isRecent(write) || recent.some((later) => isFirstTriedBy(write, later)))
    .filter((write) => !wasReplacedBefore(write, writes, harm) && !restoresGoodState(write, earlier));
  // If the image was missing already, any write that starts a pod brings that out.
  const fitting = inPlace.filter((write) => canCause(write, harm));
  const possible = fitting.length > 0 ? fitting : inPlace;
  return possible
    .filter((write) => !possible.some((later) => ranWellUntil(write, later, harm)))
    .filter((write) => !wasRevertedInVain(write, writes, harm));
}

/** A pod does not have a template that was written after its creation. A watch may report the write only after that. */
function cameBefore({ at, writtenAt = at, effect, object }: Write, { by, podAt = by }: HarmOnset): boolean {
  const isOnlyTemplate = effect === "template" && object.kind !== "ConfigMap" && object.kind !== "Secret";
  const isNewerThanPods = Math.min(at, writtenAt) >= podAt + roundingMs;
  return at < by && !(isOnlyTemplate && isNewerThanPods);
}

/** No pod had started since the write, so its effect came with the later one's pods. */
function isFirstTriedBy(write: Write, { at, request }: Write): boolean {
  const lastPodAt = request?.lastPodAt ?? Number.POSITIVE_INFINITY;
  return write.effect === "at-start" && write.at < at && write.at >= lastPodAt + roundingMs;
}

/** Variables, resources, replicas and what a pod calls have no part in pulling an image. */
function canCause({ object, fields, effect }: Write, { isImage }: HarmOnset): boolean {
  if (isImage !== true || object.kind === "Secret") return true;
  if (effect === "at-start") return false;
  return fields.length === 0 || fields.some((field) => !/^data|^spec\.replicas|\]\.(?:env|resources)/.test(field));
}

/** A database that is scaled up again needs a while to start. */
function wasReplacedBefore(write: Write, writes: readonly Write[], harm: HarmOnset): boolean {
  const certain = writes.filter(
    (other) => cameBefore(other, harm) && other.at < harm.from + (other.effect === "none" ? -settleMs : roundingMs),
  );
  return findStanding(write, certain).kind === "replaced";
}

/**
 * A return to settings that ran well within the hour leaves the writes in between as the only difference. That does not
 * hold for capacity, which depends on the load, nor where those writes have run long enough to prove themselves.
 */
function restoresGoodState({ at, request, fields, effect }: Write, earlier: readonly Write[]): boolean {
  const original = request?.reverts && earlier.find((write) => write.request?.id === request.reverts);
  if (original?.request?.wasWell !== true || at - original.at > hourMs + settleMs) return false;
  if (effect === "at-once" || fields.some((field) => field.includes("].resources"))) return false;
  return earlier.some(
    (write) => write.effect === "template" && write.at > Math.max(original.at, at - settleMs) && write.at < at,
  );
}

/** The workload ran well with the write, as a rule for twice as long as the later one's pods took to fail. */
function ranWellUntil(write: Write, later: Write, harm: HarmOnset): boolean {
  if (later.effect !== "template" || later.at <= write.at || later.request?.wasWell === false) return false;
  if (write.endedAt === null || write.endedAt > Math.min(later.at, harm.from + roundingMs)) return false;
  if (isFirstTriedBy(write, later)) return false;
  if (isSettledScaleUp(write, later) && harm.podAt !== undefined) return true;
  // Metrics give only a range for the first errors. Its end is the one that clears least.
  const failedAt = harm.kind === "errors" ? harm.by : harm.from;
  const delayMs = failedAt - (harm.podAt ?? Math.min(later.endedAt ?? harm.from, later.at + takeOverMs));
  const isRolledOut =
    write.request?.isDone === true && (write.effect === "template" || isSameObject(write.object, later.object));
  const hasArrived = isRolledOut || write.at < (later.request?.lastPodAt ?? 0) + roundingMs;
  return later.at - write.at >= Math.max(2 * delayMs, hasArrived ? 0 : arrivalMs);
}

/**
 * More replicas change nothing in a pod, so the time that a later template's pods take to fail says nothing about them.
 * What they can exhaust, such as a database's connections, shows once they run.
 */
function isSettledScaleUp({ addsReplicas, effect, at }: Write, later: Write): boolean {
  return addsReplicas === true && effect === "at-once" && later.at - at >= settleMs;
}

/** No pod has the write any more, and the harm goes on. */
function wasRevertedInVain(write: Write, writes: readonly Write[], { seenAt }: HarmOnset): boolean {
  const settled = writes.filter(
    ({ request, effect, endedAt }) =>
      effect === "template" &&
      request?.isDone === true &&
      request.reverts === (write.request?.id ?? null) &&
      seenAt - (endedAt ?? seenAt) >= settleMs,
  );
  return findStanding(write, settled).kind === "replaced";
}

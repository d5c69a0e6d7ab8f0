// Judges a change by the health of a workload's pods before and after it. Pure.

import type { PodTrouble } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { runLengthMs } from "../../kubernetes/health/containers.ts";
import { startingMs } from "../../kubernetes/health/starting.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { otherCauses } from "./doubts.ts";
import { type Finding, mixedFinding, type SymptomText, scaleToWindow, unknownFinding } from "./finding.ts";
import { findHarm, shortRunMs, slowStartMs } from "./harm.ts";
import { doubtAboutHarm } from "./pod-doubts.ts";
import { hasRunAndExited, mayExitAgain, type Sign, type Signs, troublesBefore } from "./signs.ts";

const troubleTexts: Readonly<Record<PodTrouble, { readonly over: string; readonly still: string }>> = {
  restarts: { over: "pods no longer restart", still: "pods still restart" },
  start: { over: "pods start again", still: "pods still can't start" },
  evictions: { over: "pods are no longer evicted", still: "pods are still evicted" },
  readiness: { over: "pods are ready again", still: "pods are still not ready" },
  room: { over: "all pods run", still: "pods are still missing" },
};

const signTexts: Readonly<Record<Sign["kind"], string>> = {
  "crash-loop": "pods restart",
  restarts: "pods have restarted",
  "out-of-memory": "pods were killed for memory",
  evicted: "pods were evicted",
  "cannot-start": "pods can't start",
  flapping: "pods keep losing their readiness",
  "not-ready": "pods are not ready",
  "no-node": "pods find no node",
  "node-restart": "a node has restarted",
  stuck: "its rollout is stuck",
};

export const readyText = ({ health, changed, unchanged }: Signs): string =>
  `${health.ready} of ${counted(Math.max(health.desired, changed.length + unchanged.length), "pod")} ready`;

export function judgePods(evidence: Signs): Finding {
  const { before, health, moment } = evidence;
  const ready = readyText(evidence);
  const observe = (brief: string): SymptomText => ({ message: `${brief} (${ready})`, brief });
  if (health.state === "scaled-to-zero") return unknownFinding("no pods run");
  const earlierTroubles = troublesBefore(before);
  const harm = findHarm(evidence);
  const doubt = harm && (doubtAboutHarm(evidence, harm) ?? (moment.hasOtherCause ? otherCauses.seenEarlier : null));
  if (harm !== null && doubt === null)
    return {
      kind: "worse",
      says: `Worse: ${harm.message} (${ready}).`,
      brief: `Worse: ${harm.message}.`,
      observed: observe(harm.message),
    };
  const again = evidence.signs.find((sign) => earlierTroubles.includes(sign.trouble) && isNewFailure(sign, evidence));
  // With one pod, each failure was an outage before the change too.
  const isAsBefore = again !== undefined && before.total === 1;
  if (isOutage(evidence) && !isAsBefore) return { ...mixedFinding(observe("no pod is ready"), doubt), isOutage: true };
  const signs = evidence.signs.filter((sign) => isNoteworthy(sign, evidence));
  const wasDown = before.total > 0 && before.ready === 0;
  const newSigns = signs.filter(
    ({ trouble }) => !earlierTroubles.includes(trouble) && !(wasDown && health.ready === 0),
  );
  if (harm?.signs.some((sign) => newSigns.includes(sign))) return mixedFinding(observe(harm.message), doubt);
  const worthReporting = newSigns.filter((sign) => isReportable(sign, evidence));
  const [worst] = Object.entries(signTexts).filter(([kind]) => worthReporting.some((sign) => sign.kind === kind));
  if (worst !== undefined) return mixedFinding(observe(worst[1]));
  if (moment.isFinal && !isAsBefore && health.ready < Math.min(before.ready, health.desired))
    return mixedFinding(observe("fewer pods are ready"));
  const lasting = again ?? signs.find((sign) => sign.level !== "noted" && !newSigns.includes(sign));
  if (lasting !== undefined) {
    const memory = lasting.kind === "out-of-memory" ? ", killed for memory" : "";
    const brief = `Not better: ${troubleTexts[lasting.trouble].still}${memory}`;
    return { kind: "same", says: `${brief} (${ready}).`, brief: `${brief}.`, ...(again && { isUnfixed: true }) };
  }
  const mayRecur = evidence.signs.some((sign) => sign.isOfChange && mayExitAgain(sign, moment));
  if (signs.length > 0 || mayRecur || health.state === "failing" || health.state === "unsettled")
    return unknownFinding("its pods have not settled", ` Now: ${ready}.`);
  const [recoveryText] = earlierTroubles.map((trouble) => troubleTexts[trouble].over);
  // If the old pods were ready between failures, new pods look healthy at first even when nothing is fixed.
  if (recoveryText !== undefined && before.ready === before.total && !moment.isFinal)
    return unknownFinding("it is too early");
  if (recoveryText !== undefined)
    return { kind: "better", says: `Better: ${recoveryText} (${ready}).`, brief: `Better: ${recoveryText}.` };
  if (health.ready !== before.ready)
    return { kind: "same", says: `No harm seen: ${ready}, ${before.ready} before.`, brief: "No harm seen." };
  return { kind: "same", says: `No change: ${ready}.`, brief: "No change." };
}

/** A failure of the change's own pods, after the change. An exit that a start has got over is none. */
function isNewFailure(sign: Sign, { moment }: Signs): boolean {
  const { isOfChange, isYoung, kind, trouble, level, lastAt, lastedMs, count, usualRestarts } = sign;
  // Running pods get a ConfigMap's files, or relief by more pods, only after a while.
  if (!isOfChange || (!isYoung && lastAt < moment.startedAt + scaleToWindow(2 * minuteMs, moment))) return false;
  if (kind === "out-of-memory" || kind === "evicted") return level !== "recovering";
  if (trouble === "restarts")
    return (
      count > usualRestarts &&
      (sign.isPresent || level === "failing" || isLateCrash(sign) || hasRunAndExited(sign, moment))
    );
  return level === "failing" && (trouble === "start" || lastedMs >= scaleToWindow(2 * minuteMs, moment));
}

/** Whether the rollout failed because of the change's own pods, and not, for example, for lack of a node. */
export function isOwnFailure(evidence: Signs): boolean {
  const harm = findHarm(evidence, 0);
  return harm !== null && doubtAboutHarm(evidence, harm) === null;
}

/** Ignores the first seconds, to allow for a quick start under `Recreate`, and the start of pods that an autoscaler woke. */
function isOutage({ before, health, moment, changed, signs }: Signs): boolean {
  if (before.ready === 0 || health.ready > 0 || health.desired === 0) return false;
  const isLater = changed.every((pod) => (momentAt(pod, "metadata", "creationTimestamp") ?? 0) > (moment.endedAt ?? 0));
  const isWaking =
    moment.state === "done" && isLater && signs.every((sign) => sign.isPresent && sign.level === "noted");
  return !isWaking && moment.now - moment.startedAt >= scaleToWindow(20_000, moment);
}

/** A node's restart, restarts at a start, and one restart or lapse of readiness some time ago are everyday events. */
function isNoteworthy(sign: Sign, { moment, signs }: Signs): boolean {
  const { kind, level, isPresent, count, lastAt, usualRestarts } = sign;
  if (isPresent || level !== "noted") return true;
  if (kind === "not-ready") return moment.now - lastAt < scaleToWindow(2 * minuteMs, moment);
  if (kind !== "restarts") return kind !== "node-restart";
  const pods = new Set(signs.filter(isLateCrash).map(({ pod }) => pod));
  return isLateCrash(sign) && (count - usualRestarts >= 2 || pods.size >= 2);
}

const isLateCrash = ({ kind, lastAt, status }: Sign): boolean =>
  kind === "restarts" && status?.end !== null && lastAt - (status?.podStart ?? 0) >= startingMs;

/** False while the sign may still pass, or turn into certain harm. */
function isReportable(sign: Sign, { moment }: Signs): boolean {
  const { kind, level, isPresent, lastedMs, count, usualRestarts } = sign;
  const isStarting = isPresent && level === "noted";
  if (moment.isFinal) return !isStarting && !(kind === "not-ready" && !isPresent);
  if (level !== "failing" || (kind === "restarts" && count <= usualRestarts)) return false;
  if (isSoonDecided(sign, moment.now)) return false;
  const waitMs = kind === "not-ready" ? slowStartMs : 2 * minuteMs;
  if (moment.state === "verifying") return lastedMs >= waitMs;
  return moment.state !== "done" || lastedMs >= scaleToWindow(waitMs, moment);
}

/**
 * A container in its first back-off, or just restarted after a short run, shows within seconds whether it keeps exiting.
 * These times are not scaled, because the kubelet's timing does not depend on the window.
 */
function isSoonDecided({ trouble, status }: Sign, now: number): boolean {
  if (trouble !== "restarts" || status === undefined || status.lastEnd === null) return false;
  if (status.state !== "running") return status.restarts < 2;
  return runLengthMs(status.lastEnd) < shortRunMs && now - (status.runsSince ?? 0) < shortRunMs;
}

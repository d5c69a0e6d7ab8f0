// Judges a change by a workload's pods before and after it. Pure.

import type { PodFigures } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isCounted, isRestarting, isStuck, podFigures } from "../../kubernetes/pod-figures.ts";
import type { Finding, Moment } from "./finding.ts";
import type { ListedPod } from "./pods.ts";

export interface PodsNow {
  readonly pods: readonly ListedPod[];
  readonly desired: number;
}

/** A registry that fails once is asked again within this time. */
const pullGraceMs = 20_000;
/** A new node, or a slow program, may take this long. */
const startGraceMs = 5 * minuteMs;

export function judgePods(before: PodFigures | null, { pods: all, desired }: PodsNow, moment: Moment): Finding {
  const pods = all.filter(isCounted);
  const now = podFigures(pods, moment.now);
  const ready = `${now.ready} of ${counted(Math.max(desired, now.total), "pod")} ready`;
  if (desired === 0 && now.total === 0) return unknown("no pods run");
  if (before === null) return unknown("its pods could not be read before the change", ` Now: ${ready}.`);
  const harm = harmOf(before, { pods, desired }, moment);
  if (harm !== null) return { kind: "worse", says: `Worse: ${harm} (${ready}).`, brief: `Worse: ${harm}.` };
  const trouble = troubleOf(before);
  const isWell = now.restarting + now.stuck === 0 && now.ready > 0 && now.ready >= desired;
  if (trouble !== null && isWell)
    return { kind: "better", says: `Better: ${trouble.over} (${ready}).`, brief: `Better: ${trouble.over}.` };
  const lasting = trouble === null ? null : troubleOf(now);
  if (lasting !== null) return { kind: "same", says: `No change: ${lasting.still} (${ready}).`, brief: "No change." };
  // Too little to call it worse, and too much to call it unchanged.
  if (now.restarting + now.stuck > 0 || (now.ready < desired && before.ready === before.total))
    return unknown("its pods have not settled", ` Now: ${ready}.`);
  return { kind: "same", says: `No change: ${ready}.`, brief: "No change." };
}

function unknown(why: string, figures = ""): Finding {
  const brief = `Not known whether it helped: ${why}.`;
  return { kind: "unknown", says: `${brief}${figures}`, brief };
}

function troubleOf({ restarting, stuck, ready, total }: PodFigures): { over: string; still: string } | null {
  if (restarting > 0) return { over: "pods no longer restart", still: "pods still restart" };
  if (stuck > 0) return { over: "pods start again", still: "pods still can't start" };
  return total > 0 && ready === 0 ? { over: "pods are ready again", still: "still no pod is ready" } : null;
}

/** Only what is sure, since a change may be undone for it. */
function harmOf(before: PodFigures, { pods, desired }: PodsNow, moment: Moment): string | null {
  if (before.total > 0 && before.ready === 0) return null;
  const { now, startedAt, windowMs, state } = moment;
  const ready = pods.filter((pod) => pod.ready).length;
  // Trouble that was there before counts only if it spread, and cost ready pods.
  const isNew = (count: number, had: number): boolean => count > had && (had === 0 || ready < before.ready);
  // Kubernetes keeps times in whole seconds.
  const isNewPod = (pod: ListedPod): boolean => pod.createdAt > startedAt - 1_000;
  const restarting = pods.filter((pod) =>
    isNewPod(pod) ? pod.restarts >= 2 || isRestarting(pod, now) : pod.reason === "CrashLoopBackOff",
  );
  if (isNew(restarting.length, before.restarting)) return "pods restart";
  const lasted = ({ since }: ListedPod, ms: number): boolean => now - Math.max(since, startedAt) >= ms;
  const stuck = pods.filter((pod) => isStuck(pod) && lasted(pod, Math.min(pullGraceMs, windowMs / 10)));
  if (isNew(stuck.length, before.stuck))
    return stuck.every(({ reason }) => reason.includes("Image")) ? "pods can't pull their image" : "pods can't start";
  if (state === "verifying") return null;
  const unready = pods.filter((pod) => !pod.ready && lasted(pod, Math.min(startGraceMs, windowMs / 2)));
  if (isNew(unready.length, before.total - before.ready)) return "pods are not ready";
  // The pods of a failed rollout may be missing altogether, as under a quota.
  return state !== "done" && moment.isFinal && ready < Math.min(before.ready, desired) ? "fewer pods are ready" : null;
}

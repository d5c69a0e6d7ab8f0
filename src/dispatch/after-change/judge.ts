// Combines what the pods and the metrics of all workloads show into one verdict, and decides when to show it. Pure.

import type { Served } from "../../core/ports/gauge.ts";
import type { ChangeVerdict, PodFigures } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { Finding, Moment } from "./finding.ts";
import { judgeErrors } from "./judge-errors.ts";
import { judgePods, type PodsNow } from "./judge-pods.ts";

export type Metrics =
  | { readonly kind: "read"; readonly server: string; readonly before: Served; readonly after: Served }
  /** `none`: the workload has no metrics, or none for the requester. `missing`: they should be there. */
  | { readonly kind: "none" | "missing"; readonly why: string };

export interface Reading {
  readonly name: string;
  readonly before: PodFigures | null;
  /** A string says why they could not be read. */
  readonly pods: PodsNow | string;
  readonly metrics: Metrics;
}

export const notKnown = (why: string): Finding => {
  const says = `Not known whether it helped: ${why}.`;
  return { kind: "unknown", says, brief: says };
};

const noted = (found: Finding, note: string): Finding => ({
  ...found,
  says: `${found.says} ${note}`,
  brief: `${found.brief} ${note}`,
});

export function judgeWorkload({ before, pods, metrics }: Reading, moment: Moment): Finding {
  const byPods = typeof pods === "string" ? notKnown(pods) : judgePods(before, pods, moment);
  const byErrors = metrics.kind === "read" ? judgeErrors(metrics.before, metrics.after) : null;
  if (byErrors?.kind === "worse") return byErrors;
  // Pods that are down report no errors, so the pods come first.
  if (byErrors !== null && byPods.kind === "worse") return byPods;
  if (byErrors?.kind === "better") return byErrors;
  if (byErrors !== null) return byPods.kind === "same" ? byErrors : byPods;
  const why = metrics.kind === "read" ? "there are too few requests" : metrics.why;
  if (byPods.kind === "unknown") return byPods;
  // Metrics that are missing now may still come.
  const isPremature = byPods.kind === "same" || (byPods.kind === "better" && !moment.isFinal);
  if (isPremature && metrics.kind === "missing") return notKnown(why);
  return noted(byPods, `Judged by the pods, since ${why}.`);
}

/** An improvement of one workload does not hide that nothing is known of another. */
const order: readonly Finding["kind"][] = ["worse", "unknown", "better", "same"];

export function judgeAll(readings: readonly Reading[], moment: Moment, leftOut = 0): Finding & { of?: Reading } {
  const all = readings.map((of) => ({ ...judgeWorkload(of, moment), of }));
  // A workload that is scaled to zero beside others, as the Deployment of a Rollout is, says nothing.
  const running = all.filter(({ of: { pods } }) => typeof pods === "string" || pods.desired + pods.pods.length > 0);
  const judged = running.length > 0 ? running : all;
  const [first] = judged.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
  if (first === undefined) return notKnown("none of its workloads was found");
  if (judged.length === 1 && leftOut === 0) return first;
  const alike = judged.filter(({ kind }) => kind === first.kind).length - 1;
  const more = alike === 0 ? "" : `, and likewise for ${counted(alike, "more workload")}`;
  const unchecked = leftOut === 0 ? "" : ` Not checked: ${counted(leftOut, "more workload")}.`;
  return {
    ...first,
    says: `${first.says} This is for ${first.of.name}${more}.${unchecked}`,
    brief: first.brief + unchecked,
  };
}

/** The verdict to store now, or null if the card stays as it is. */
export function nextVerdict(shown: ChangeVerdict | undefined, found: Finding, moment: Moment): Finding | null {
  if (found.kind === "worse") return shown?.kind !== "worse" || moment.isFinal ? found : null;
  if (shown?.kind === "worse") {
    // Missing data does not take back what was seen.
    return moment.isFinal && found.kind !== "unknown" ? noted(found, "It was worse for a while.") : null;
  }
  if (moment.isFinal) return found;
  if (shown?.kind === "better") return found.kind === "same" ? noted(found, "The improvement did not last.") : null;
  const { endedAt, now, windowMs, state } = moment;
  const hasHeld = state === "done" && endedAt !== null && now - endedAt >= Math.min(minuteMs, windowMs / 4);
  // Once corrected, it waits for the end: a card that keeps changing is not believed.
  return shown === undefined && found.kind === "better" && hasHeld ? found : null;
}

/** What was seen before somebody else's change stays true of this one. */
export function verdictAfterLaterChange(shown: ChangeVerdict | undefined): Finding {
  return shown === undefined ? notKnown("it was changed again meanwhile") : noted(shown, "It was changed again since.");
}

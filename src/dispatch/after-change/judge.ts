// Combines what the pods and the metrics of all workloads show into one finding. Pure.

import type { Traffic } from "../../core/ports/gauge.ts";
import type { PodsBefore } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";
import { failingNeighbour, withDifferences } from "./differences.ts";
import { openDoubts } from "./doubts.ts";
import { type CheckTiming, type Finding, mixedFinding, unknownFinding, withNote } from "./finding.ts";
import { isOwnFailure, judgePods, readyText } from "./judge-pods.ts";
import { judgeTraffic } from "./judge-traffic.ts";
import { doubtAboutErrors } from "./pod-doubts.ts";
import { findSigns, type PodsNow, type Signs } from "./signs.ts";
import type { Neighbours } from "./traffic-doubts.ts";

export type Metrics =
  | { readonly kind: "read"; readonly server: string; readonly traffic: Traffic; readonly neighbours: Neighbours }
  /**
   * `none`: the workload has no metrics, or none for the requester. `missing`: they should be there.
   * `manyFail`: there are none from before, and many requests fail now.
   */
  | { readonly kind: "none" | "missing"; readonly why: string; readonly manyFail?: true };

export interface Reading {
  readonly name: string;
  readonly before: PodsBefore | null;
  /** A string says why they could not be read. */
  readonly pods: PodsNow | string;
  readonly metrics: Metrics;
}

/** The fallback if the earlier state is unknown. With it, no harm to the pods is certain. */
export const unknownBefore: PodsBefore = { total: 0, ready: 0, restarting: 0, stuck: 0 };

/** What a workload's pods show by themselves. */
interface ByPods {
  readonly finding: Finding;
  readonly isHealthy: boolean;
  readonly neighboursFail: boolean | null;
}

export function judgeWorkload({ before, pods, metrics }: Reading, moment: CheckTiming): Finding {
  // Without the pods, the bot can't tell what else may have caused errors.
  if (typeof pods === "string") return { ...unknownFinding(pods), isUnread: true };

  const signs = findSigns(before ?? unknownBefore, pods, moment);
  const found = judgePods(signs);
  if (pods.health.state === "scaled-to-zero") return found;

  const byPods: ByPods = {
    finding: before === null ? withoutBaseline(found, signs) : found,
    isHealthy: found.kind === "better" || (found.kind === "same" && pods.health.state !== "failing"),
    neighboursFail: pods.neighboursFail,
  };
  if (metrics.kind !== "read") return judgeWithoutTraffic(byPods, metrics, moment);

  const measured = judgeTraffic({ ...metrics, doubt: doubtAboutErrors(signs) }, moment);
  if (measured === null)
    return judgeWithoutTraffic(byPods, { kind: "none", why: "there are too few requests" }, moment);
  if (typeof measured === "string") return judgeWithoutTraffic(byPods, { kind: "missing", why: measured }, moment);
  return combineFindings(byPods, { ...measured, isByTraffic: true });
}

function combineFindings({ finding: byPods, isHealthy }: ByPods, byTraffic: Finding): Finding {
  // Pods that are down report no errors, so the pods come first.
  const worst = findingRank(byTraffic) < findingRank(byPods) ? byTraffic : byPods;
  const doubted = [byPods, byTraffic].find(({ hasOtherCause }) => hasOtherCause);
  if (doubted !== undefined) return worst.isOutage ? { ...worst, hasOtherCause: true } : doubted;
  if (worst.kind === "worse" || worst.kind === "mixed" || worst.isUnfixed) return worst;

  if (isHealthy) return byTraffic.kind === "same" && byPods.kind !== "same" ? byPods : byTraffic;
  return byTraffic.kind === "better" ? { ...byPods, says: `${byPods.says} ${byTraffic.says}` } : byPods;
}

function judgeWithoutTraffic(
  { finding, neighboursFail }: ByPods,
  metrics: Exclude<Metrics, { readonly kind: "read" }>,
  { isFinal }: CheckTiming,
): Finding {
  if (finding.kind === "unknown" || finding.kind === "mixed" || finding.isUnfixed) return finding;
  if (metrics.kind === "none" && metrics.manyFail && finding.kind !== "worse")
    return mixedFinding({ message: "many of its requests fail", brief: "many of its requests fail" });

  // Metrics that are missing now may still come.
  const isPremature = finding.kind === "same" || (finding.kind === "better" && !isFinal);
  if (isPremature && metrics.kind === "missing") return unknownFinding(metrics.why);

  const described = withDifferences(finding, neighboursFail ? [failingNeighbour] : []);
  return withNote(described, `Judged by the pods, since ${metrics.why}.`);
}

function withoutBaseline(found: Finding, signs: Signs): Finding {
  const why = openDoubts.beforeUnread;
  if (found.kind === "mixed") return found;
  const ready = readyText(signs);
  if (found.kind === "worse") return mixedFinding({ message: `pods fail (${ready})`, brief: "pods fail" }, why);
  return unknownFinding(why, ` Now: ${ready}.`);
}

/** `unknown` ranks before `better`, so that one workload's improvement does not hide that nothing is known of another. */
const order: readonly Finding["kind"][] = ["worse", "mixed", "unknown", "better", "same"];
const findingRank = ({ kind, isOutage, isUnfixed }: Finding): number =>
  isUnfixed ? order.indexOf("mixed") + 0.5 : order.indexOf(kind) - (isOutage ? 0.5 : 0);

/** Returns the finding of the workload that fares worst. */
export function judgeAll(
  all: readonly (Finding & { readonly of: Reading })[],
  leftOut = 0,
): Finding & { of?: Reading } {
  // Ignore a workload that is scaled to zero next to others, such as the Deployment of a Rollout.
  const running = all.filter(({ of: { pods } }) => typeof pods === "string" || pods.health.state !== "scaled-to-zero");
  const judged = running.length > 0 ? running : all;
  const [first] = judged.toSorted((a, b) => findingRank(a) - findingRank(b));
  if (first === undefined) return unknownFinding("none of its workloads was found");
  if (judged.length === 1 && leftOut === 0) return first;
  const sameKindCount = judged.filter(({ kind }) => kind === first.kind).length - 1;
  const othersNote = sameKindCount === 0 ? "" : `, and likewise for ${counted(sameKindCount, "more workload")}`;
  const unchecked = leftOut === 0 ? "" : ` Not checked: ${counted(leftOut, "more workload")}.`;
  return {
    ...first,
    says: `${first.says} This is for ${first.of.name}${othersNote}.${unchecked}`,
    brief: first.brief + unchecked,
  };
}

/** Whether the rollout failed because of the change's own pods. */
export const hasFailedByItself = ({ before, pods }: Reading, moment: CheckTiming): boolean =>
  moment.state === "failed" &&
  before !== null &&
  typeof pods !== "string" &&
  isOwnFailure(findSigns(before, pods, moment));

// Judges a change by the health of a workload's pods before and after it. Pure.

import type { PodTrouble } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";
import { type Doubt, otherCauses } from "./doubts.ts";
import { type Finding, mixedFinding, type SymptomText, unknownFinding } from "./finding.ts";
import { findHarm, type Harm } from "./harm.ts";
import { doubtAboutHarm } from "./pod-doubts.ts";
import { mayExitAgain, type Sign, type Signs, troublesBefore } from "./signs.ts";
import { isNewFailure, isNoteworthy, isOutage, isReportable } from "./weigh-signs.ts";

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

const observe = (brief: string, evidence: Signs): SymptomText => ({
  message: `${brief} (${readyText(evidence)})`,
  brief,
});

interface SortedSigns {
  readonly noteworthy: readonly Sign[];
  /** The noteworthy signs of trouble that the workload did not have before. */
  readonly fresh: readonly Sign[];
  /** A trouble from before that has shown itself again since the change. */
  readonly recurring: Sign | undefined;
}

export function judgePods(evidence: Signs): Finding {
  if (evidence.health.state === "scaled-to-zero") return unknownFinding("no pods run");

  const harm = findHarm(evidence);
  const doubt = harm === null ? null : findDoubt(evidence, harm);
  if (harm !== null && doubt === null) return worseFinding(evidence, harm);

  const signs = sortSigns(evidence);
  return (
    findNewTrouble(evidence, signs, { harm, doubt }) ??
    findLastingTrouble(evidence, signs) ??
    findUnsettled(evidence, signs) ??
    judgeHealthyPods(evidence)
  );
}

function findDoubt(evidence: Signs, harm: Harm): Doubt | null {
  return doubtAboutHarm(evidence, harm) ?? (evidence.moment.hasOtherCause ? otherCauses.seenEarlier : null);
}

function worseFinding(evidence: Signs, { message }: Harm): Finding {
  const observed = observe(message, evidence);
  return { kind: "worse", says: `Worse: ${observed.message}.`, brief: `Worse: ${message}.`, observed };
}

function sortSigns(evidence: Signs): SortedSigns {
  const { before, health, signs } = evidence;
  const earlierTroubles = troublesBefore(before);
  const isKnown = ({ trouble, isUsual }: Sign): boolean => isUsual || earlierTroubles.includes(trouble);
  const isStillDown = before.total > 0 && before.ready === 0 && health.ready === 0;

  const noteworthy = signs.filter((sign) => isNoteworthy(sign, evidence));
  return {
    noteworthy,
    fresh: noteworthy.filter((sign) => !isKnown(sign) && !isStillDown),
    recurring: signs.find((sign) => isKnown(sign) && isNewFailure(sign, evidence)),
  };
}

/** Trouble since the change that needs a look, but is not sure enough for "Worse". */
function findNewTrouble(
  evidence: Signs,
  { fresh, recurring }: SortedSigns,
  { harm, doubt }: { readonly harm: Harm | null; readonly doubt: Doubt | null },
): Finding | null {
  const { before, health, moment } = evidence;
  // With one pod, each failure was an outage before the change too.
  const isAsBefore = recurring !== undefined && before.total === 1;
  if (isOutage(evidence) && !isAsBefore)
    return { ...mixedFinding(observe("no pod is ready", evidence), doubt), isOutage: true };

  if (harm?.signs.some((sign) => fresh.includes(sign))) return mixedFinding(observe(harm.message, evidence), doubt);

  const reportable = fresh.filter((sign) => isReportable(sign, evidence));
  const [, worstText] = Object.entries(signTexts).find(([kind]) => reportable.some((sign) => sign.kind === kind)) ?? [];
  if (worstText !== undefined) return mixedFinding(observe(worstText, evidence));

  const hasLostPods = health.ready + evidence.betweenRuns < Math.min(before.ready, health.desired);
  if (moment.isFinal && !isAsBefore && hasLostPods) return mixedFinding(observe("fewer pods are ready", evidence));
  return null;
}

function findLastingTrouble(evidence: Signs, { noteworthy, fresh, recurring }: SortedSigns): Finding | null {
  const lasting = recurring ?? noteworthy.find((sign) => sign.level !== "noted" && !fresh.includes(sign));
  if (lasting === undefined) return null;

  const memory = lasting.kind === "out-of-memory" ? ", killed for memory" : "";
  const { message, brief } = observe(`Not better: ${troubleTexts[lasting.trouble].still}${memory}`, evidence);
  const finding: Finding = { kind: "same", says: `${message}.`, brief: `${brief}.` };
  return recurring === undefined ? finding : { ...finding, isUnfixed: true };
}

function findUnsettled(evidence: Signs, { noteworthy }: SortedSigns): Finding | null {
  const { moment, signs } = evidence;
  const mayRecur = signs.some((sign) => sign.isOfChange && mayExitAgain(sign, moment));
  const isUnsettled = noteworthy.length > 0 || mayRecur || !isSteady(evidence);
  return isUnsettled ? unknownFinding("its pods have not settled", ` Now: ${readyText(evidence)}.`) : null;
}

/** The workload's health knows nothing of the old pods, so it counts exits by design as trouble. */
function isSteady({ health, hasExitsByDesign, betweenRuns, signs }: Signs): boolean {
  if (!hasExitsByDesign) return health.state !== "failing" && health.state !== "unsettled";
  const hasOtherTrouble = signs.some(({ isPresent, level }) => isPresent || level === "failing");
  return !hasOtherTrouble && health.ready + betweenRuns >= health.desired;
}

function judgeHealthyPods(evidence: Signs): Finding {
  const { before, health, moment } = evidence;
  const ready = readyText(evidence);

  const [earlierTrouble] = troublesBefore(before);
  if (earlierTrouble !== undefined) {
    // If the old pods were ready between failures, new pods look healthy at first even when nothing is fixed.
    if (before.ready === before.total && !moment.isFinal) return unknownFinding("it is too early");
    const { over } = troubleTexts[earlierTrouble];
    return { kind: "better", says: `Better: ${over} (${ready}).`, brief: `Better: ${over}.` };
  }

  if (evidence.hasExitsByDesign && health.state !== "well") {
    const says = `No harm seen: containers exit with code 0 and start again, as they did before (${ready}).`;
    return { kind: "same", says, brief: "No harm seen." };
  }

  if (health.ready !== before.ready)
    return { kind: "same", says: `No harm seen: ${ready}, ${before.ready} before.`, brief: "No harm seen." };
  return { kind: "same", says: `No change: ${ready}.`, brief: "No change." };
}

/** Whether the rollout failed because of the change's own pods, and not, for example, for lack of a node. */
export function isOwnFailure(evidence: Signs): boolean {
  const harm = findHarm(evidence, 0);
  return harm !== null && doubtAboutHarm(evidence, harm) === null;
}

// `promote`: moves an Argo Rollout past its current step, or past all steps.

import {
  checkNotPaused,
  checkRolloutUnchanged,
  checkStatusIsCurrent,
  equivalentVerb,
  patchRolloutStatus,
  rolloutChangedRefusal,
  rolloutStatusHint,
} from "../../changes/drafts/argo-rollout.ts";
import { draft, formatObjectInProse, statusPatchChange } from "../../changes/drafts/change.ts";
import { at, type JsonObject, textAt } from "../../core/json/json.ts";
import { typedName } from "../../core/kube/kube.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { onOff, parsedFlag, target, wholeNumber } from "../../core/verbs/params.ts";
import {
  analysisLines,
  formatRolloutState,
  formatRolloutStep,
  type RolloutState,
  rolloutState,
} from "../../kubernetes/argo-rollout.ts";
import { templateImages } from "../../kubernetes/history.ts";
import { shortImage } from "../../kubernetes/images.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import { type Rollout, readRollout, rolloutParam } from "../../kubernetes/live/rollouts.ts";

function onlyAtFlag(field: string) {
  const param = { usage: "N", summary: `only if it is at this ${field}`, min: 1, max: 999_999_999 };
  return parsedFlag(param, wholeNumber(param));
}

const stepFields = ["currentPodHash", "currentStepIndex", "pauseConditions", "abort"];

export const promote = defineChange({
  name: "promote",
  intent: "resume",
  alsoDecidedAs: ["resume"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: patchRolloutStatus,
  summary: "Promote a Rollout past its current step",
  examples: ["promote recommender", "promote recommender --full", "promote recommender --revision 2 --step 2"],
  params: {
    target: target(rolloutParam),
    full: onOff("skip all remaining steps and analyses"),
    revision: onlyAtFlag("revision"),
    step: onlyAtFlag("step"),
  },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readRollout(clusters, args.target),
  decide: (live, { full, ...expected }, commandContext) => {
    const state = rolloutState(live.object);
    const { hash, step, steps, revision } = state;
    if ((expected.revision ?? revision) !== revision || (expected.step ?? step + 1) !== step + 1)
      return rolloutChangedRefusal(live);
    const refusal =
      checkRolloutUnchanged(live, commandContext) ??
      checkStatusIsCurrent(live) ??
      checkInProgress(live, state) ??
      checkNotPaused(live);
    if (refusal !== null) return refusal;
    const args = { target: typedName(live.ref) };
    const patch = full ? { promoteFull: true } : stepPatch(live.object, state);
    if (patch === null)
      return refuse("already-so", `${args.target} is not waiting to be promoted.`, rolloutStatusHint(live));
    const next = full ? [] : steps.slice(step + 1);
    const pauseIndex = next.findIndex(
      (nextStep) => at(nextStep, "pause") !== undefined && at(nextStep, "pause", "duration") === undefined,
    );
    const nextSteps =
      pauseIndex < 0
        ? [...next.map(formatRolloutStep), "all traffic"]
        : next.slice(0, pauseIndex + 1).map(formatRolloutStep);
    const images = templateImages(at((live.workload ?? live).object, "spec", "template"))
      .map(shortImage)
      .join(", ");
    const extent = full || step >= steps.length ? "to all traffic" : `past step ${step + 1} of ${steps.length}`;
    return draft({
      title: `Promote ${formatObjectInProse(live.ref)} ${extent}: revision ${revision}${images && ` (${images})`}`,
      changes: [statusPatchChange(live, patch, stepFields)],
      goals: [rolloutGoal(live, full ? { after: "full", hash } : { after: "promote", hash, step })],
      undo:
        pauseIndex < 0
          ? { kind: "none", because: `once it is rolled out, type \`/ops undo ${args.target}\`` }
          : { kind: "command", invocation: { verb: "abort", args }, says: "Abort the rollout" },
      notes: [
        formatRolloutState(state),
        ...analysisLines(live.object),
        ...("currentStepIndex" in patch ? ["This step has not passed. It is skipped."] : []),
        full ? "All remaining steps and analyses are skipped." : `Next: ${nextSteps.join(", ")}.`,
      ],
      alsoDecidedAs: equivalentVerb("resume", live),
    });
  },
});

function checkInProgress(live: Rollout, { isAborted, isStable, revision }: RolloutState): Refusal | null {
  const name = typedName(live.ref);
  if (isStable || at(live.object, "status", "promoteFull") === true)
    return refuse("already-so", `Revision ${revision} of ${name} is already fully promoted.`, rolloutStatusHint(live));
  if (!isAborted) return null;
  return refuse("paused", `Revision ${revision} of ${name} was aborted.`, `To start it again: \`/ops retry ${name}\``);
}

/** Follows getPatches in pkg/kubectl-argo-rollouts/cmd/promote/promote.go. */
function stepPatch({ status }: JsonObject, { pauses, step, steps }: RolloutState): JsonObject | null {
  const next = { pauseConditions: null, currentStepIndex: Math.min(step + 1, steps.length) };
  if (pauses.length === 0) return step < steps.length ? next : null;
  const isInconclusive = textAt(status, "canary", "currentStepAnalysisRunStatus", "status") === "Inconclusive";
  return isInconclusive && at(status, "controllerPause") === true
    ? { ...next, controllerPause: false }
    : { pauseConditions: null };
}

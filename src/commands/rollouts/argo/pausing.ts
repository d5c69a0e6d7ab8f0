// Adapts the plans of `pause` and `resume` to an Argo Rollout.

import { checkRolloutUnchanged } from "../../../changes/drafts/argo-rollout.ts";
import { guardedMergePatch } from "../../../changes/drafts/change.ts";
import type { Draft } from "../../../core/records/plan.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { rolloutGoal } from "../../../kubernetes/judges/argo-rollout.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

/** The patch has no status guard, because pausing is right at any step of any revision. */
export function pauseRollout(live: Live, baseDraft: Draft): Draft {
  const changes = [guardedMergePatch(live, { spec: { paused: true } }, [])];
  const notes = ["The weight stays as it is. You can still abort."];
  return { ...baseDraft, changes, notes, goals: [rolloutGoal(live, { after: "pause", hash: "" })] };
}

export function resumeRollout(live: Live, baseDraft: Draft, commandContext: CommandContext): Draft | Refusal {
  const { hash, isAborted } = rolloutState(live.object);
  return (
    checkRolloutUnchanged(live, commandContext) ?? {
      ...baseDraft,
      changes: [guardedMergePatch(live, { spec: { paused: false } }, ["currentPodHash"])],
      goals: [rolloutGoal(live, { after: isAborted ? "abort" : "resume", hash })],
      notes: [isAborted ? "It stays aborted." : "It skips no step: a pause step still waits.", ...baseDraft.notes],
    }
  );
}

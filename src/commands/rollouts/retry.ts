// `retry`: restarts an aborted Argo Rollout at its first step.

import {
  checkNotPaused,
  checkRolloutUnchanged,
  checkStatusIsCurrent,
  equivalentVerb,
  patchRolloutStatus,
  rolloutStatusHint,
} from "../../changes/drafts/argo-rollout.ts";
import { draft, formatObjectInProse, statusPatchChange } from "../../changes/drafts/change.ts";
import { typedName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import { rolloutState } from "../../kubernetes/argo-rollout.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import { readRollout, rolloutParam } from "../../kubernetes/live/rollouts.ts";

export const retry = defineChange({
  name: "retry",
  intent: "resume",
  alsoDecidedAs: ["resume"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: patchRolloutStatus,
  summary: "Start an aborted Rollout again",
  examples: ["retry recommender", "retry releases/recommender because the database is back"],
  params: { target: target(rolloutParam) },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readRollout(clusters, args.target),
  decide: (live, _args, commandContext) => {
    const { isAborted, revision, hash, message } = rolloutState(live.object);
    const args = { target: typedName(live.ref) };
    if (!isAborted) return refuse("already-so", `${args.target} is not aborted.`, rolloutStatusHint(live));
    return (
      checkRolloutUnchanged(live, commandContext) ??
      checkStatusIsCurrent(live) ??
      checkNotPaused(live) ??
      draft({
        title: `Retry revision ${revision} of ${formatObjectInProse(live.ref)}`,
        // The time distinguishes this abort from the next one.
        changes: [statusPatchChange(live, { abort: false }, ["currentPodHash", "abortedAt"])],
        goals: [rolloutGoal(live, { after: "retry", hash })],
        undo: { kind: "command", invocation: { verb: "abort", args }, says: "Abort again" },
        notes: [`It starts again at the first step. Why it stopped: ${message}`],
        alsoDecidedAs: equivalentVerb("resume", live),
      })
    );
  },
});

// `abort`: sends all traffic of an Argo Rollout back to its stable revision.

import {
  checkRolloutUnchanged,
  equivalentVerb,
  patchRolloutStatus,
  rolloutStatusHint,
} from "../../changes/drafts/argo-rollout.ts";
import { draft, formatObjectInProse, statusPatchChange } from "../../changes/drafts/change.ts";
import { typedName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import { formatRolloutState, rolloutState } from "../../kubernetes/argo-rollout.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { rolloutParam } from "../../kubernetes/live/rollouts.ts";

export const abort = defineChange({
  name: "abort",
  intent: "rollback",
  alsoDecidedAs: ["rollback"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: patchRolloutStatus,
  summary: "Abort a Rollout and return to its stable revision",
  examples: ["abort recommender", "abort releases/recommender because errors rise"],
  params: { target: target(rolloutParam) },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readLive(clusters, args.target),
  decide: (live, _args, commandContext) => {
    const state = rolloutState(live.object);
    const args = { target: typedName(live.ref) };
    const subject = `Revision ${state.revision} of ${args.target}`;
    if (state.isAborted) return refuse("already-so", `${subject} is already aborted.`, rolloutStatusHint(live));
    if (state.isStable)
      return refuse(
        "already-so",
        `${subject} is fully promoted, so there is nothing to abort.`,
        `To go back: \`/ops undo ${args.target}\``,
      );
    return (
      checkRolloutUnchanged(live, commandContext) ??
      draft({
        title: `Abort revision ${state.revision} of ${formatObjectInProse(live.ref)}`,
        // The approval is not bound to the step, because a bad revision that advances must still be stopped.
        changes: [statusPatchChange(live, { abort: true }, ["currentPodHash", "stableRS"])],
        goals: [rolloutGoal(live, { after: "abort", hash: state.hash })],
        undo: { kind: "command", invocation: { verb: "retry", args }, says: "Retry from the first step" },
        notes: [
          formatRolloutState(state),
          "All traffic goes back to the stable revision. The pod template stays as it is.",
        ],
        alsoDecidedAs: equivalentVerb("rollback", live),
      })
    );
  },
});

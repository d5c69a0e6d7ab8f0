// `restart`: replaces every pod of a workload, by setting kubectl's annotation on the pod template.

import { patchRollouts } from "../../changes/drafts/argo-rollout.ts";
import { draft, formatObjectInProse, patchChange } from "../../changes/drafts/change.ts";
import { rolloutBlocker, rolloutGoalsAndNotes } from "../../changes/drafts/rollout.ts";
import { at, textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import { readWithRollouts, withPodTemplate } from "../../kubernetes/live/with-rollouts.ts";
import { restartAtValue, restartRollout } from "../rollouts/argo/restarting.ts";
import { redirectToRollout } from "../rollouts/argo/use-rollout.ts";
import { patchWorkloads } from "./rights/access.ts";
import { templateFacts } from "./workloads/template-facts.ts";
import { workloads } from "./workloads/workloads.ts";

/** The annotation that kubectl sets (pkg/polymorphichelpers/objectrestarter.go). */
const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

export const restart = defineChange({
  name: "restart",
  intent: "restart",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [...patchWorkloads, patchRollouts],
  summary: "Restart a workload's pods, a few at a time",
  examples: [
    "restart checkout",
    "restart production:shop/checkout because of the memory leak",
    "restart sts/cart --dry-run",
  ],
  params: {
    target: target({ kinds: workloads, scope: "object", summary: "the workload or Rollout" }),
  },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readWithRollouts(clusters, args.target),
  decide: (live, _args, commandContext) => {
    const redirect = redirectToRollout(live, "restart");
    if (redirect !== null) return redirect;
    const restartedAt = `${new Date(commandContext.requestedAt).toISOString().slice(0, 19)}Z`;
    if (at(live.object, "spec", "paused") === true) {
      return refuse(
        "paused",
        `The rollout of ${fullName(live.ref)} is paused, so a restart would not start.`,
        `First type \`/ops resume ${fullName(live.ref)}\``,
      );
    }
    const blocker = rolloutBlocker(live.object);
    if (blocker !== null) {
      return refuse(
        "unsupported-strategy",
        `A restart of ${fullName(live.ref)} would replace no pod. ${blocker}`,
        `Delete its pods one by one: \`/ops delete pod/NAME -n ${live.ref.namespace}\``,
      );
    }
    const lastRestartedAt = isRollout(live.ref)
      ? restartAtValue(live)
      : textAt(live.object, "spec", "template", "metadata", "annotations", restartAnnotation);
    // kubectl refuses this too: the second patch would change nothing. A step that is planned ahead gets a later time.
    if (commandContext.isAhead !== true && lastRestartedAt === restartedAt) {
      return refuse(
        "already-so",
        `${fullName(live.ref)} was restarted this second.`,
        `To follow it: \`/ops status ${fullName(live.ref)}\``,
      );
    }
    const facts = templateFacts(withPodTemplate(live));
    const baseDraft = draft({
      title: `Restart ${formatObjectInProse(live.ref)}`,
      changes: [
        patchChange(live, { spec: { template: { metadata: { annotations: { [restartAnnotation]: restartedAt } } } } }),
      ],
      goals: [{ kind: "rollout", object: live.ref }],
      undo: { kind: "none", because: "not possible." },
      ...facts,
      notes: [...rolloutGoalsAndNotes(live.object, live.ref).notes, ...facts.notes],
    });
    return isRollout(live.ref) ? restartRollout(live, baseDraft, restartedAt) : baseDraft;
  },
});

// Adds to a plan that changes a Deployment the notes and goals for the Argo Rollouts that run its pods.

import { rolloutGoalsAndNotes } from "../../changes/drafts/rollout.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Draft, type Goal, type PlannedChange } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import { type Live, requireCluster } from "../../kubernetes/live/live.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import {
  checkWithoutRollouts,
  hasOwnPods,
  isDeployment,
  listReferringRollouts,
  refersTo,
} from "../../kubernetes/live/workload-ref.ts";
import { asNewlyKnown, restartRisk, withChangedRollouts } from "./rollout-goals.ts";

/** Returns the draft unchanged if it changes neither a Rollout nor a Deployment that a Rollout refers to. */
export async function throughRollouts(
  clusters: Clusters,
  draft: Draft,
  changes: readonly PlannedChange[],
): Promise<Draft | Refusal> {
  const all = allObjectChanges(changes);
  // A Scale has no template: `scale` looks for Rollouts itself.
  const deployments = all.filter(({ object, before }) => isDeployment(object) && before?.kind !== "Scale");
  let result: Draft | Refusal = draft;
  for (const inNamespace of Map.groupBy(
    deployments,
    ({ object }) => `${object.cluster}:${object.namespace}`,
  ).values()) {
    result = await throughNamespace(clusters, result, { deployments: inNamespace, all });
    if (isRefusal(result)) return result;
  }
  return withChangedRollouts(clusters, result, all);
}

async function throughNamespace(
  clusters: Clusters,
  draft: Draft,
  { deployments, all }: Readonly<Record<"deployments" | "all", readonly PreviewedChange[]>>,
): Promise<Draft | Refusal> {
  const [first] = deployments;
  if (first === undefined) return draft;
  const cluster = requireCluster(clusters, first.object.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await listReferringRollouts(cluster, first.object.namespace);
  if (!isRefusal(live)) {
    const rollouts = rolloutsAfterPlan(live, all);
    return deployments.reduce((result, change) => withRollouts(result, change, rollouts), draft);
  }
  if (live.code !== "cluster-forbids") return live;
  const checks = await Promise.all(
    deployments.flatMap(({ object: ref, before, after }) =>
      before === null ? [] : checkWithoutRollouts(cluster, { ref, object: after ?? before }),
    ),
  );
  const unchecked = `You may not list Rollouts in ${first.object.namespace}. Only the pods of Deployments are verified.`;
  return checks.find(isRefusal) ?? (checks.includes("unknown") ? withHighlights(draft, [unchecked]) : draft);
}

/** The same plan may create, change or delete a Rollout. */
function rolloutsAfterPlan(live: readonly Live[], all: readonly PreviewedChange[]): readonly Live[] {
  const planned = all.filter(({ object }) => isRollout(object));
  return [
    ...live.filter(({ ref }) => !planned.some(({ object }) => fullName(object) === fullName(ref))),
    ...planned.flatMap(({ object: ref, after }) => (after === null ? [] : [{ ref, object: after }])),
  ];
}

function withRollouts(draft: Draft, change: PreviewedChange, candidates: readonly Live[]): Draft {
  const { object: ref, before, after } = change;
  const rollouts = candidates.filter((candidate) => refersTo(candidate, ref));
  if (rollouts.length === 0) return draft;
  const names = rollouts.map((rollout) => `Rollout ${rollout.ref.name}`).join(" and ");
  const runBy = `The pods of Deployment ${ref.name} are run by ${names} (workloadRef).`;
  if (after === null) return withHighlights(draft, [`${runBy} Without the Deployment, it has no pod template.`]);
  const extra = hasOwnPods(after) ? " The Deployment's own replicas run beside them." : "";
  const isRelease =
    before === null || fieldDifferences(before, after).some(({ path }) => path.startsWith("spec.template"));
  if (!isRelease) return withHighlights(draft, [`${runBy} This change does not reach them.${extra}`]);
  // `undo` follows its Rollout itself.
  const unfollowed = rollouts.filter(
    (rollout) => !draft.goals.some((goal) => goal.kind === "status" && isAbout(goal, rollout.ref)),
  );
  const restarts = rollouts.flatMap((rollout) =>
    unfollowed.includes(rollout) ? restartRisk(rollout) : restartRisk(rollout).map(asNewlyKnown),
  );
  const ordinary = rolloutGoalsAndNotes(after, ref);
  return {
    ...withHighlights(draft, [`${runBy} The change goes through its steps, and is done when fully promoted.${extra}`]),
    goals: [
      ...draft.goals.filter((goal) => !isAbout(goal, ref)),
      ...(hasOwnPods(after) ? ordinary.goals : []),
      ...unfollowed.map((rollout) => rolloutGoal(rollout, { after: "template", hash: "", deployment: ref.name })),
    ],
    risks: [...draft.risks, ...(before === null ? [] : restarts)],
    notes: hasOwnPods(after) ? draft.notes : draft.notes.filter((note) => !ordinary.notes.includes(note)),
  };
}

const isAbout = (goal: Goal, ref: ObjectRef): boolean => "object" in goal && fullName(goal.object) === fullName(ref);

const withHighlights = (draft: Draft, lines: readonly string[]): Draft => ({
  ...draft,
  highlights: [...(draft.highlights ?? []), ...lines],
});

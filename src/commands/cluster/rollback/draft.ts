// Builds a rollback's draft: its call, goals, undo, risks and notes.
import { badRevisionRisks } from "../../../changes/drafts/bad-revision.ts";
import { draft, formatObjectInProse, jsonPatch, strategicMerge } from "../../../changes/drafts/change.ts";
import { rolloutGoalsAndNotes } from "../../../changes/drafts/rollout.ts";
import { at, type Json, mapAt } from "../../../core/json/json.ts";
import { fieldManager, fullName, type KubeObject, pathOf } from "../../../core/kube/kube.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { formatRollbackTitle, onlyTemplateNotes } from "../../../core/records/restored.ts";
import type { Revision } from "../../../kubernetes/history.ts";
import type { Workload } from "../../../kubernetes/live/neighbours.ts";
import type { WorkloadWithRollouts } from "../../../kubernetes/live/with-rollouts.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { undoneAnnotations } from "../../../kubernetes/revisions/undo-target.ts";
import { formatReturnToRunning } from "../edits/to-revision.ts";
import { templateFacts } from "../workloads/template-facts.ts";
import { type TimedRevision, timedFacts } from "../workloads/timed-revisions.ts";
import type { Facts } from "./choose.ts";
import { formatImages, imageNotes, lastHealthyField } from "./healthier.ts";

/** `to` is the revision that was typed, if any. */
export function draftRollback(facts: Facts, chosen: TimedRevision, to: number | undefined): Draft {
  const { live, revisions } = facts;
  const name = fullName(live.ref);
  const current = revisions.at(-1);
  const common = templateFacts(live);
  const verification = rolloutGoalsAndNotes(live.object, live.ref);
  const rollbackTitle = {
    subject: formatObjectInProse(live.ref),
    ...(current && { from: current.revision }),
    to: chosen.revision,
    images: formatImages(chosen),
  };
  const isFailing = current?.readyPods === 0 && at(live.object, "spec", "replicas") !== 0;
  return draft({
    title: formatRollbackTitle(rollbackTitle),
    rollbackTitle,
    changes: [rollbackChange(live, chosen)],
    goals: verification.goals,
    restores: {
      object: live.ref,
      revision: chosen.revision,
      name: chosen.name,
      replaces: current?.name,
      template: chosen.template,
    },
    undo: rollForward(name, current),
    ...common,
    risks: [...badRevisionRisks(name, chosen.revision, chosen.problem), ...common.risks],
    ...(isFailing && { replacesFailing: true }),
    ...timedFacts(revisions, chosen, to),
    ...(to === undefined && lastHealthyField(facts, chosen)),
    notes: [...verification.notes, ...imageNotes(facts, chosen), onlyTemplateNotes.rollback, ...common.notes],
  });
}

function rollForward(name: string, current: Revision | undefined): Draft["undo"] {
  if (current === undefined)
    return { kind: "none", because: "not possible, the current revision is not in the history." };
  return {
    kind: "command",
    invocation: { verb: "rollback", args: { target: name, to: String(current.revision) } },
    says: `Go forward to revision ${current.revision} again`,
  };
}

/** Drafts a rollback that changes only the source in Git or Helm. `ownerRevision` is its revision, if that ever ran. */
export function draftReturnToRunning(
  live: WorkloadWithRollouts,
  running: Revision,
  ownerRevision: Revision | undefined,
): Draft {
  const name = fullName(live.ref);
  const { revision, template } = running;
  const common = templateFacts(live);
  return draft({
    ...formatReturnToRunning({ verb: "rollback", live, name }, running, ownerRevision),
    changes: [rollbackChange(live, running)],
    goals: rolloutGoalsAndNotes(live.object, live.ref).goals,
    restores: { object: live.ref, revision, name: running.name, template },
    ...common,
    risks: [...badRevisionRisks(name, revision, running.problem), ...common.risks],
  });
}

function rollbackChange(live: Workload, chosen: Revision): ObjectChange {
  const byTemplate = chosen.data === null;
  return {
    kind: "object",
    object: live.ref,
    operation: "update",
    call: {
      method: "PATCH",
      path: pathOf(live.ref),
      query: { fieldManager },
      contentType: byTemplate ? jsonPatch : strategicMerge,
      body: chosen.data ?? deploymentPatch(live.object, chosen),
      guard: byTemplate ? "json-patch-test" : "body-metadata",
    },
    before: normalizeObject(live.object),
  };
}

/** kubectl: DeploymentRollbacker, getDeploymentPatch (pkg/polymorphichelpers/rollback.go). */
function deploymentPatch(deployment: KubeObject, chosen: Revision): Json {
  const hasAnnotations = Object.keys(mapAt(deployment, "metadata", "annotations")).length > 0;
  return [
    { op: "replace", path: "/spec/template", value: chosen.template },
    {
      op: hasAnnotations ? "replace" : "add",
      path: "/metadata/annotations",
      value: undoneAnnotations(deployment, chosen),
    },
  ];
}

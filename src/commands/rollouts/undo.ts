// `undo`: gives an Argo Rollout the pod template of an earlier revision.
// Source: pkg/kubectl-argo-rollouts/cmd/undo/undo.go.

import {
  checkNotPaused,
  checkRolloutUnchanged,
  checkStatusIsCurrent,
  equivalentVerb,
  patchRollouts,
  rolloutStatusHint,
} from "../../changes/drafts/argo-rollout.ts";
import { badRevisionRisks } from "../../changes/drafts/bad-revision.ts";
import { draft, formatObjectInProse, jsonPatch, patchChange } from "../../changes/drafts/change.ts";
import { type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { podSpecPath } from "../../core/records/edit.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import { formatRollbackTitle, onlyTemplateNotes } from "../../core/records/restored.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { parsedFlag, target, wholeNumber } from "../../core/verbs/params.ts";
import { rolloutHash, rolloutState } from "../../kubernetes/argo-rollout.ts";
import { shortImage } from "../../kubernetes/images.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { rolloutParam } from "../../kubernetes/live/rollouts.ts";
import { readWithRollouts } from "../../kubernetes/live/with-rollouts.ts";
import {
  editsToRevision,
  findDeclaredRevision,
  findRunningPredecessor,
  formatReturnToRunning,
} from "../cluster/edits/to-revision.ts";
import { patchDeployments } from "../cluster/rights/access.ts";
import { listMarkedRevisions } from "../cluster/workloads/bad-revisions.ts";
import { chooseRevision, type TimedRevision, timedFacts } from "../cluster/workloads/timed-revisions.ts";
import { findTemplateHolder, holderFacts } from "./argo/template.ts";
import { checkRolledOut } from "./argo/use-rollout.ts";

const revision = {
  usage: "REVISION",
  summary: "which revision; the previous one if left out",
  formSummary: "the previous one if left out",
  min: 1,
  max: 999_999_999,
};

export const undo = defineChange({
  name: "undo",
  intent: "rollback",
  alsoDecidedAs: ["rollback"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: [patchRollouts, ...patchDeployments],
  edits: podSpecPath,
  summary: "Return a Rollout to an earlier revision",
  examples: ["undo recommender", "undo recommender --to 1"],
  params: { target: target(rolloutParam), to: parsedFlag(revision, wholeNumber(revision)) },
  needs: ["clusters", "pastChanges"],
  observe: async (ports, args) => {
    const live = await readWithRollouts(ports.clusters, args.target);
    if (isRefusal(live)) return live;
    const revisions = await listMarkedRevisions(ports, live);
    return isRefusal(revisions) ? revisions : { live, revisions };
  },
  decide: ({ live, revisions }, { to }, commandContext) => {
    const name = typedName(live.ref);
    const holder = findTemplateHolder(live);
    if (isRefusal(holder)) return holder;
    const refusal =
      checkRolloutUnchanged(live, commandContext, holder) ??
      checkStatusIsCurrent({ ...live, workload: holder === live ? null : holder }) ??
      checkNotPaused(live);
    if (refusal !== null) return refusal;
    const { declared } = commandContext;
    const current = rolloutState(live.object);
    const running =
      declared && to === undefined && current.isStable ? findRunningPredecessor(revisions, declared) : undefined;
    const chosen: TimedRevision | Refusal = running ?? chooseRevision(revisions, to);
    if (isRefusal(chosen)) {
      const noRevision = refuse(
        chosen.code,
        `${name}: ${chosen.message}`,
        `${chosen.hint} ${rolloutStatusHint(live)}`.trim(),
      );
      // The GitOps owner may have a release that is not in the cluster's history.
      const edits = { object: holder.ref, fields: [] };
      return to === undefined ? withDetail({ kind: "edits", edits }, noRevision) : noRevision;
    }
    // A template without its expired values gets another hash. The planner then follows the Rollout.
    const isStored = chosen.leftOut === undefined || chosen.inPlaceOf !== undefined;
    const hash = isStored ? textAt(chosen.template, "metadata", "labels", rolloutHash) : null;
    const edits = editsToRevision({ live: holder, revisions }, chosen, declared);
    const isRunning = hash === current.hash;
    if (isRunning && (declared === undefined || edits.fields.length === 0)) {
      const message = `${name} already runs revision ${chosen.revision}.`;
      return withDetail(
        { kind: "edits", edits },
        checkRolledOut(live) ?? refuse("already-so", message, rolloutStatusHint(live)),
      );
    }
    const isStable = hash === textAt(live.object, "status", "stableRS");
    const facts = holderFacts(live, holder);
    const images = chosen.images.map(shortImage).join(", ");
    const rollbackTitle = {
      subject: formatObjectInProse(live.ref),
      from: current.revision,
      to: chosen.revision,
      images,
    };
    return draft({
      title: formatRollbackTitle(rollbackTitle),
      rollbackTitle,
      changes: [templateChange(holder, chosen.template)],
      edits,
      goals:
        hash === null
          ? []
          : [rolloutGoal(live, { after: "undo", hash, from: isRunning ? null : current.hash, images: chosen.images })],
      restores: { object: holder.ref, revision: chosen.revision, name: chosen.name, template: chosen.template },
      undo: {
        kind: "command",
        invocation: { verb: "undo", args: { target: name, to: String(current.revision) } },
        says: `Go forward to revision ${current.revision} again`,
      },
      ...facts,
      ...timedFacts(revisions, chosen, to),
      risks: [...badRevisionRisks(fullName(live.ref), chosen.revision, chosen.problem), ...facts.risks],
      notes: [
        isStable
          ? "This is the stable revision, so no step is repeated."
          : `It may go through all steps again. To skip them afterwards: \`/ops promote ${name} --full\``,
        onlyTemplateNotes.undo,
        ...facts.notes,
      ],
      alsoDecidedAs: equivalentVerb("rollback", holder, to === undefined ? {} : { to: String(to) }),
      ...(isRunning &&
        declared &&
        formatReturnToRunning({ verb: "undo", live, name }, chosen, findDeclaredRevision(revisions, declared))),
    });
  },
});

function templateChange(holder: Live, template: JsonObject): ObjectChange {
  const { [rolloutHash]: _hash, ...labels } = mapAt(template, "metadata", "labels");
  // Older servers add a null date, which the Rollout's schema does not have.
  const { creationTimestamp: _date, ...metadata } = mapAt(template, "metadata");
  const body = [{ op: "replace", path: "/spec/template", value: { ...template, metadata: { ...metadata, labels } } }];
  const change = patchChange(holder, {});
  return { ...change, call: { ...change.call, contentType: jsonPatch, body, guard: "json-patch-test" } };
}

// `rollback`: returns a workload to an earlier revision, with kubectl's algorithm for each kind.

import { patchRollouts } from "../../changes/drafts/argo-rollout.ts";
import { badRevisionRisks } from "../../changes/drafts/bad-revision.ts";
import { draft, formatObjectInProse, jsonPatch, strategicMerge } from "../../changes/drafts/change.ts";
import { rolloutGoalsAndNotes } from "../../changes/drafts/rollout.ts";
import { hasTemporaryValue } from "../../changes/history/timed-fields.ts";
import { at, type Json, listAt, mapAt } from "../../core/json/json.ts";
import { exactName, fieldManager, fullName, type KubeObject, type ObjectRef, pathOf } from "../../core/kube/kube.ts";
import { podSpecPath } from "../../core/records/edit.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import { type Draft, objectChanges } from "../../core/records/plan.ts";
import { onlyTemplateNote } from "../../core/records/restored.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { onOff, parsedFlag, target, wholeNumber } from "../../core/verbs/params.ts";
import { type Revision, templateImages, withoutHash } from "../../kubernetes/history.ts";
import { shortImage } from "../../kubernetes/images.ts";
import type { Workload } from "../../kubernetes/live/neighbours.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import type { WorkloadWithRollouts } from "../../kubernetes/live/with-rollouts.ts";
import { readWithRollouts } from "../../kubernetes/live/with-rollouts.ts";
import { isSameNormalized, normalizeObject } from "../../kubernetes/normalise.ts";
import { lastReady, startsSamePods, undoneAnnotations } from "../../kubernetes/revisions/undo-target.ts";
import { markFailedInHelm } from "../helm/releases/failed-templates.ts";
import { checkRolledOut, redirectToRollout } from "../rollouts/argo/use-rollout.ts";
import { undo } from "../rollouts/undo.ts";
import {
  editsToRevision,
  findDeclaredRevision,
  findRunningPredecessor,
  formatReturnToRunning,
} from "./edits/to-revision.ts";
import { patchWorkloads } from "./rights/access.ts";
import { listMarkedRevisions } from "./workloads/bad-revisions.ts";
import { templateFacts } from "./workloads/template-facts.ts";
import {
  chooseRevision,
  listReleases,
  type TimedRevision,
  timedFacts,
  withoutExpired,
} from "./workloads/timed-revisions.ts";
import { workloads } from "./workloads/workloads.ts";

const revision = {
  usage: "REVISION",
  summary: "which revision; the previous one if left out",
  min: 1,
  max: 999_999_999,
};

/** The name of a ReplicaSet or a ControllerRevision ends in a hash. */
const parseRevision = (text: string): number | string | Refusal =>
  /^[a-z0-9][a-z0-9.-]*-[a-z0-9]{5,10}$/.test(text) ? text : wholeNumber(revision)(text);

interface Facts {
  readonly live: WorkloadWithRollouts;
  /** Oldest first. */
  readonly revisions: readonly TimedRevision[];
}

export const rollback = defineChange({
  name: "rollback",
  intent: "rollback",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: [...patchWorkloads, patchRollouts],
  edits: podSpecPath,
  summary: "Roll back to an earlier revision",
  examples: [
    "rollback checkout",
    "rollback checkout --to 41",
    "rollback production:shop/checkout because 5xx since 14:02",
  ],
  params: {
    target: target({ kinds: workloads, scope: "object", summary: "the workload or Rollout" }),
    to: parsedFlag<number | string>(revision, parseRevision),
    now: onOff("with Git: suspend the app and roll back first, then commit"),
  },
  needs: ["clusters", "manifests", "pastChanges"],
  observe: async (ports, args): Promise<Facts | Refusal> => {
    const live = await readWithRollouts(ports.clusters, args.target);
    if (isRefusal(live)) return live;
    const revisions = await listMarkedRevisions(ports, live);
    return isRefusal(revisions) ? revisions : { live, revisions: await markFailedInHelm(ports, live, revisions) };
  },
  decide: ({ live, revisions }, typed, commandContext) => {
    const to =
      typeof typed.to === "string" ? findRevisionByName({ live, revisions }, typed.to, commandContext) : typed.to;
    if (isRefusal(to)) return to;
    const args = { ...typed, to };
    if (isRollout(live.ref)) return asUndo(undo.decide({ live, revisions }, args, commandContext), args);
    const { approved = [], declared } = commandContext;
    const name = fullName(live.ref);
    if (at(live.object, "spec", "paused") === true) {
      return (
        redirectToRollout(live, "rollback") ??
        refuse(
          "paused",
          `The rollout of ${name} is paused, so a rollback would not start.`,
          `First type \`/ops resume ${name}\``,
        )
      );
    }
    const planned = objectChanges(approved).find(({ object }) => fullName(object) === name);
    const targetsPrevious = planned === undefined && args.to === undefined;
    const running = targetsPrevious && declared !== undefined ? findRunningPredecessor(revisions, declared) : undefined;
    const chosen =
      running ??
      (planned === undefined ? chooseRevision(revisions, args.to) : findRequestedRevision(planned, revisions));
    // The owner may have a release that the cluster's history does not know.
    const ownerEdits = targetsPrevious ? { edits: { object: live.ref, fields: [] } } : {};
    if (isRefusal(chosen)) {
      const hint = `${chosen.hint} Details: \`/ops history ${name}\``.trim();
      // A Rollout keeps revisions of its own, with other numbers.
      const redirect = args.to === undefined ? redirectToRollout(live, "rollback") : null;
      return redirect ?? { ...refuse(chosen.code, `${name}: ${chosen.message}`, hint), ...ownerEdits };
    }
    const current = revisions.at(-1);
    const edits = editsToRevision({ live, revisions }, chosen, declared);
    if (isSameNormalized(withoutHash(mapAt(live.object, "spec", "template")), chosen.template)) {
      if (declared !== undefined && edits.fields.length > 0)
        return { ...draftReturnToRunning(live, chosen, findDeclaredRevision(revisions, declared)), edits };
      const refusal =
        checkRolledOut(live) ??
        refuse(
          planned === undefined ? "already-so" : "already-done",
          `${name} already runs revision ${args.to ?? chosen.revision}${(args.to ?? chosen.revision) === chosen.revision ? "" : `, as revision ${chosen.revision}`}.`,
          `To choose another one: \`/ops history ${name}\``,
        );
      return planned === undefined ? { ...refusal, edits } : refusal;
    }
    const releases = listReleases(revisions);
    const healthierRevision = lastReady(releases, mapAt(live.object, "spec", "template"));
    // Switching between two revisions that differ only by a restart would fix nothing.
    if (targetsPrevious && healthierRevision !== null && isOnlyRestarted(live, chosen))
      return { ...refuseRestartOnly(name, chosen, healthierRevision), ...ownerEdits };
    const facts = templateFacts(live);
    const verification = rolloutGoalsAndNotes(live.object, live.ref);
    const from = current === undefined ? "" : ` from revision ${current.revision}`;
    return draft({
      title: `Roll back ${formatObjectInProse(live.ref)}${from} to ${chosen.revision} (${chosen.images.map(shortImage).join(", ")})`,
      changes: [rollbackChange(live, chosen)],
      edits,
      goals: verification.goals,
      restores: { object: live.ref, revision: chosen.revision, name: chosen.name, template: chosen.template },
      undo:
        current === undefined
          ? { kind: "none", because: "not possible, the current revision is not in the history." }
          : {
              kind: "command",
              invocation: { verb: "rollback", args: { target: name, to: String(current.revision) } },
              says: `Go forward to revision ${current.revision} again`,
            },
      ...facts,
      risks: [...badRevisionRisks(name, chosen.revision, chosen.problem), ...facts.risks],
      ...(current?.readyPods === 0 && at(live.object, "spec", "replicas") !== 0 && { replacesFailing: true }),
      ...timedFacts(revisions, chosen, args.to),
      ...(args.now && { isAtOnce: true }),
      ...(args.to === undefined && lastHealthyField(releases, chosen, healthierRevision)),
      notes: [
        ...verification.notes,
        ...imageNotes(live, chosen, healthierRevision),
        `${onlyTemplateNote} Replicas, ConfigMaps, Secrets and autoscalers stay as they are.`,
        ...facts.notes,
      ],
    });
  },
});

/** A new request may name only the revision that runs, so that a name can't bypass a rule about a number. */
function findRevisionByName({ live, revisions }: Facts, name: string, { approved }: CommandContext): number | Refusal {
  const found = revisions.find((entry) => entry.name === name);
  if (found !== undefined && (approved !== undefined || found === revisions.at(-1))) return found.revision;
  const workload = fullName(live.ref);
  const message = `${workload} does not run revision ${name}.`;
  if (found === undefined)
    return refuse("no-such-revision", message, `Choose a revision by its number: \`/ops history ${workload}\``);
  const command = `rollback ${workload} --to ${found.revision}`;
  return refuse("no-such-revision", message, `To return to it, type \`/ops ${command}\``, [
    { label: `Roll back to ${found.revision}`, command },
  ]);
}

/** Drafts a rollback that changes only the source in Git or Helm. `ownerRevision` is its revision, if that ever ran. */
function draftReturnToRunning(
  live: WorkloadWithRollouts,
  running: Revision,
  ownerRevision: Revision | undefined,
): Draft {
  const name = fullName(live.ref);
  const { revision, template } = running;
  const facts = templateFacts(live);
  return draft({
    ...formatReturnToRunning({ verb: "rollback", live, name }, running, ownerRevision),
    changes: [rollbackChange(live, running)],
    goals: rolloutGoalsAndNotes(live.object, live.ref).goals,
    restores: { object: live.ref, revision, name: running.name, template },
    ...facts,
    risks: [...badRevisionRisks(name, revision, running.problem), ...facts.risks],
  });
}

/** For steps of runbooks and schedules: dispatch turns a typed rollback of a Rollout into `abort` or `undo` itself. */
function asUndo(plan: Draft | Refusal, args: { target: ObjectRef; to: number | undefined }): Draft | Refusal {
  if (isRefusal(plan)) return plan;
  const to = args.to === undefined ? {} : { to: String(args.to) };
  const undoInvocation = { verb: undo.name, args: { target: exactName(args.target), ...to } };
  return { ...plan, alsoDecidedAs: [undoInvocation, plan.alsoDecidedAs ?? []].flat() };
}

/**
 * A replan finds the revision by its template: "the previous one" may be the broken one by then, and numbers change.
 */
function findRequestedRevision(
  { call: { body }, before }: ObjectChange,
  revisions: readonly TimedRevision[],
): TimedRevision | Refusal {
  const template = mapAt(listAt(body)[0], "value");
  const found = [...revisions.map(withoutExpired), ...revisions].findLast((entry) =>
    entry.data === null ? isSameNormalized(entry.template, template) : isSameNormalized(entry.data, mapAt(body)),
  );
  if (found === undefined)
    return refuse("no-such-revision", "The revision that was requested is no longer in the history.", "");
  // A value that has expired since the request is one that nobody asked to restore.
  const hasExpired = found.timed?.some(({ field, isExpired }) => isExpired && hasTemporaryValue(before, field));
  return hasExpired === true ? withoutExpired(found) : found;
}

/** Returns a revision that still has ready pods, or else the last one without a known problem. */
function lastHealthyField(
  revisions: readonly Revision[],
  chosen: Revision,
  healthierRevision: Revision | null,
): Pick<Draft, "lastHealthy"> {
  const serving = (healthierRevision?.readyPods ?? 0) > 0 && chosen.readyPods === 0 ? healthierRevision : null;
  const found =
    serving ?? revisions.findLast(({ revision, problem }) => revision <= chosen.revision && problem === undefined);
  return found === undefined || found.name === chosen.name ? {} : { lastHealthy: found.revision };
}

const isOnlyRestarted = ({ object }: Workload, { template }: Revision): boolean =>
  startsSamePods(mapAt(object, "spec", "template"), template);

function refuseRestartOnly(name: string, chosen: Revision, healthierRevision: Revision): Refusal {
  const message = `Revision ${chosen.revision} of ${name} has the same images as now (${formatImages(chosen)}). It only differs by a restart.`;
  const command = `rollback ${name} --to ${healthierRevision.revision}`;
  const label = `Roll back to ${healthierRevision.revision} (${formatImages(healthierRevision)})`.slice(0, 70);
  return refuse("already-so", message, `${formatBetterRevision(healthierRevision)}. Type \`/ops ${command}\``, [
    { label, command },
  ]);
}

/** Notes what differs if the images are the same, and names a healthier revision if there is one. */
function imageNotes(live: Workload, chosen: Revision, healthierRevision: Revision | null): readonly string[] {
  const currentTemplate = mapAt(live.object, "spec", "template");
  const differs = isOnlyRestarted(live, chosen) ? "it only differs by a restart" : "other fields change";
  const sameImageNotes =
    templateImages(currentTemplate).join() === templateImages(chosen.template).join()
      ? [`Same images as now: ${differs}.`]
      : [];
  const isBetter =
    healthierRevision !== null &&
    healthierRevision.name !== chosen.name &&
    (healthierRevision.readyPods ?? 0) > 0 &&
    chosen.readyPods === 0;
  return isBetter
    ? [
        ...sameImageNotes,
        `${formatBetterRevision(healthierRevision)}: \`/ops rollback ${fullName(live.ref)} --to ${healthierRevision.revision}\``,
      ]
    : sameImageNotes;
}

const formatImages = (revision: Revision): string => revision.images.map(shortImage).join(", ");

const formatBetterRevision = (healthierRevision: Revision): string =>
  `${(healthierRevision.readyPods ?? 0) > 0 ? "The last healthy revision is" : "The last different revision is"} ${healthierRevision.revision} (${formatImages(healthierRevision)})`;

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

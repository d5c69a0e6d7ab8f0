// Plans the return of a timed edit when it is due, and again before it runs: by the same owner, for the fields that are left.

import type { RequestId } from "../../../core/ids.ts";
import { digestOf } from "../../../core/json/digest.ts";
import { fullName } from "../../../core/kube/kube.ts";
import { type Edit, invertEdits, startsWith } from "../../../core/records/edit.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { TimedEdit } from "../../../core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { EditPlanning } from "../../../dispatch/plan/plan-input.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import {
  findOwner,
  formatField,
  formatLeftAlone,
  hasOriginalValue,
  hasTemporaryValue,
  isSame,
  ownerTitles,
} from "../fields.ts";
import { findExcess, toScope } from "./scope.ts";

/** The code of the refusal when no field is left to return. */
export const nothingLeft = "already-so";

const notAsApproved = (message: string): Refusal => refuse("plan-drifted", message, "");

export async function planReturn(deps: Deps, planning: EditPlanning, id: RequestId): Promise<Plan | Refusal> {
  const edit = await deps.store.timedEdits.get(id);
  if (edit === null) return refuse(nothingLeft, `${id} has nothing left to return.`, "");
  const live = await readLive(planning.ports.clusters, edit.object);
  if (isRefusal(live)) return live;
  if (edit.owner === "cluster" && live.ref.uid !== edit.object.uid)
    return refuse(nothingLeft, `${fullName(edit.object)} was deleted, so there is nothing to return.`, "");
  // An owner may have the temporary value although the cluster never got it, or has lost it.
  const mayReturn = (field: Edit): boolean =>
    hasTemporaryValue(live.object, field) || (edit.owner !== "cluster" && hasOriginalValue(live.object, field));
  const planned = await planFields(planning, edit, edit.fields.filter(mayReturn));
  const leftAlone = edit.fields
    .filter((field) => !planned.fields.includes(field) && (mayReturn(field) || !hasOriginalValue(live.object, field)))
    .map(formatField);
  const { plan } = planned;
  if (plan !== null && !isRefusal(plan)) return checkSameWay(edit, plan) ?? asReturn(edit, plan, leftAlone);
  if (plan !== null && plan.code !== "already-so") return plan;
  if (planned.fields.some((field) => hasTemporaryValue(live.object, field)))
    return notAsApproved(`The cluster still has the temporary value. ${plan?.message}`);
  const message = leftAlone.length > 0 ? formatLeftAlone(leftAlone, edit.owner) : "It has its original values.";
  return refuse(nothingLeft, message, "");
}

/** Only a plan shows the owner's values. If it has a third one for a field, this plans again without that field. */
async function planFields(
  planning: EditPlanning,
  edit: TimedEdit,
  fields: readonly Edit[],
): Promise<{ readonly plan: Plan | Refusal | null; readonly fields: readonly Edit[] }> {
  if (fields.length === 0) return { plan: null, fields };
  const { ports, input, build } = planning;
  const commandContext = { ...input.commandContext, owner: edit.owner, returning: invertEdits(fields) };
  const plan = await build(ports, { ...input, commandContext });
  if (isRefusal(plan)) return { plan, fields };
  const { object, fields: planned = [] } = plan.edits ?? {};
  const find = (field: Edit) =>
    planned.find(({ path }) => startsWith(path, field.path) && startsWith(field.path, path));
  const isExact =
    object !== undefined &&
    fullName(object) === fullName(edit.object) &&
    planned.length === fields.length &&
    fields.every((field) => find(field) !== undefined && isSame(field.path, find(field)?.after, field.before));
  if (!isExact) return { plan: notAsApproved("Something else sets these fields now, such as an autoscaler."), fields };
  const unchanged = fields.filter((field) =>
    [field.after, field.before].some((value) => isSame(field.path, find(field)?.before, value)),
  );
  return unchanged.length === fields.length ? { plan, fields } : planFields(planning, edit, unchanged);
}

function checkSameWay({ owner, scope }: TimedEdit, plan: Plan): Refusal | null {
  if (findOwner(plan) !== owner)
    return notAsApproved(
      `The change went through ${ownerTitles[owner]}, which does not take this object's changes now.`,
    );
  const isTakenOver = plan.risks.some(({ kind }) => kind === "gitops-owns") && !scope.risks.includes("gitops-owns");
  if (isTakenOver) return notAsApproved("A GitOps app has taken the object over since.");
  const { commits = [], objects = [] } = findCommit(plan.changes)?.waiting ?? {};
  const [first] = commits;
  const example = first === undefined ? "" : `, such as ${first.says}`;
  return objects.length === 0 ? null : notAsApproved(`Its sync would also deploy commits that wait in Git${example}.`);
}

function asReturn(edit: TimedEdit, { offer: _, ...plan }: Plan, leftAlone: readonly string[]): Plan {
  const scope = toScope(plan);
  const excess = findExcess(edit.scope, scope);
  const lines = [
    ...(leftAlone.length === 0 ? [] : [formatLeftAlone(leftAlone, edit.owner)]),
    ...(excess === null ? [] : [`${excess} The approvals of ${edit.id} don't cover that.`]),
  ];
  const hasNewRisks = scope.risks.some((kind) => !edit.scope.risks.includes(kind));
  return {
    ...plan,
    ...(edit.sets && { sets: edit.sets }),
    title: `Return of ${edit.id}: ${plan.title}`,
    highlights: [...(plan.highlights ?? []), ...lines],
    undo: { kind: "none", because: `request the change of ${edit.id} again.` },
    returns: { request: edit.id, approval: excess === null ? edit.approval : null, hasNewRisks, leftAlone },
    digest: digestOf({ change: plan.digest, returns: edit.id, isCovered: excess === null }),
  };
}

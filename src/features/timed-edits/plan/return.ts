// Plans the return of a timed edit when it is due, and again before it runs: by the same owner, for the fields that are left.

import { formatReasons, ofKind } from "../../../changes/history/returns.ts";
import {
  findOwner,
  formatField,
  formatLeftAlone,
  hasTemporaryValue,
  isSame,
  ownerTitles,
} from "../../../changes/history/timed-fields.ts";
import type { RequestId } from "../../../core/ids.ts";
import { digestOf } from "../../../core/json/digest.ts";
import { fullName } from "../../../core/kube/kube.ts";
import { isCoveredForecast } from "../../../core/policy/risk.ts";
import { type Edit, invertEdits, startsWith } from "../../../core/records/edit.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { TimedEdit } from "../../../core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { EditPlanning } from "../../../dispatch/api/plans.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { type Look, look } from "../look.ts";
import { findExcess, toScope } from "./scope.ts";

/** The code of the refusal when the owner has no temporary value left. */
export const nothingLeft = "already-so";

const notAsApproved = (message: string): Refusal => refuse("plan-drifted", message, "");

export async function planReturn(deps: Deps, planning: EditPlanning, id: RequestId): Promise<Plan | Refusal> {
  const edit = await deps.store.timedEdits.get(id);
  const change = await deps.store.requests.get(id);
  if (edit === null || change === null) return refuse(nothingLeft, `${id} has nothing left to return.`, "");
  const seen = await look(deps, { edit, change }, planning.ports);
  if (isRefusal(seen)) return seen;
  const owed = ofKind(seen, "owed").map(({ field }) => field);
  if (owed.length === 0 && ofKind(seen, "restart").length > 0) return planRestarts(planning, edit, seen);
  const planned = await planFields(planning, edit, owed);
  const leftAlone = [
    ...owed.filter((field) => !planned.fields.includes(field)),
    ...ofKind(seen, "blocked", "lost", "replaced").map(({ field }) => field),
  ].map(formatField);
  const { plan } = planned;
  if (plan !== null && !isRefusal(plan)) return checkSameWay(edit, plan) ?? asReturn(edit, plan, leftAlone);
  if (plan !== null && plan.code !== "already-so") return plan;
  if (planned.fields.some((field) => hasTemporaryValue(seen.live, field)))
    return notAsApproved(`The cluster still has the temporary value. ${plan?.message}`);
  // Without an owed field the owner was not asked, and the job must look again.
  const why = formatReasons(ofKind(seen, "queued", "blocked", "lost"));
  return owed.length === 0
    ? refuse("busy", why || "No value is left to write.", "")
    : refuse(nothingLeft, "No value is left to write.", "");
}

/** The values are back, so it goes through no owner. */
async function planRestarts(
  { ports, input, build }: EditPlanning,
  edit: TimedEdit,
  seen: Look,
): Promise<Plan | Refusal> {
  const owed = ofKind(seen, "restart");
  const commandContext = {
    ...input.commandContext,
    owner: "cluster",
    returning: invertEdits(owed.map(({ field }) => field)),
    restarting: owed.flatMap(({ workloads }) => workloads.map(fullName)),
  } as const;
  const plan = await build(ports, { ...input, commandContext });
  return isRefusal(plan) ? plan : asReturn(edit, plan, []);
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
  const approved = edit.scope.risks;
  const hasNewRisks = plan.risks.some((risk) => !approved.includes(risk.kind) && !isCoveredForecast(risk, approved));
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

// Completes the plan of an edit that has `for`, or that touches a field which has a temporary value.

import {
  findOwner,
  formatFields,
  hasTemporaryValue,
  overlaps,
  ownerTitles,
} from "../../../changes/history/timed-fields.ts";
import { digestOf } from "../../../core/json/digest.ts";
import type { Json } from "../../../core/json/json.ts";
import { distinctBy } from "../../../core/lists.ts";
import type { StepQuestion } from "../../../core/policy/policy.ts";
import type { Edit, Edits } from "../../../core/records/edit.ts";
import type { Plan, Undo } from "../../../core/records/plan.ts";
import type { PlannedTiming, TakenFields, TimedEdit } from "../../../core/records/timed-edit.ts";
import { detailOf, isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { lengthArgument } from "../../../core/verbs/edit-length.ts";
import { noExactUndo, undoIfWorseParam } from "../../../core/verbs/undo-if-worse.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { type Planning, planAhead, toSteps } from "./ahead.ts";
import { inheritedTiming, planWithoutWrite } from "./same-value.ts";
import { findTakeOver, type TakeOver } from "./take-over.ts";
import { noReturn, planWayBack } from "./way-back.ts";

/** `planned` is the verb's own answer. `others` are the timed edits of the same object. */
export async function planWithTime(
  planning: Planning,
  planned: Plan | Refusal,
  others: readonly TimedEdit[],
): Promise<Plan | Refusal> {
  const { args, action, invocation } = planning.input;
  const edits = isRefusal(planned) ? detailOf(planned, "edits")?.edits : planned.edits;
  const lengthMs = lengthArgument(args);
  if (edits === undefined || invocation === undefined) {
    if (isRefusal(planned) || lengthMs === undefined) return planned;
    const owner = planned.risks.find(({ kind }) => kind === "autoscaler-owns");
    return owner === undefined
      ? noReturn("It is no plain edit of fields.")
      : withHint("Raise the autoscaler's minimum for that time: `/ops help autoscale`", noReturn(owner.says));
  }
  const fields = edits.fields.filter((field) => !isWholeList(field));
  if (lengthMs !== undefined && fields.length < edits.fields.length)
    return isRefusal(planned) ? planned : noReturn("A name occurs twice in its list. Remove one of the two first.");
  const paths = fields.map(({ path }) => path);
  const isTouched = others.some((other) =>
    other.fields.some((field) => paths.some((path) => overlaps(path, field.path))),
  );
  if (!isTouched && (lengthMs === undefined || isRefusal(planned))) return planned;
  const live = await readLive(planning.ports.clusters, edits.object);
  if (isRefusal(live)) return live;
  const takeOver = findTakeOver(live.object, fields, others);
  const { holders, changed } = takeOver;
  const [holder] = holders;
  const isInPlace = edits.fields.every((field) => hasTemporaryValue(live.object, field));
  if (isRefusal(planned) && (holder === undefined || !isInPlace)) return planned;
  const owner = isRefusal(planned) ? (holder?.owner ?? "cluster") : findOwner(planned);
  const takes: TakenFields = { object: edits.object, owner, paths };
  const hidden = await listHidden(planning, holders);
  const obstacle = checkTakeOver(planning, takeOver, { owner, hidden });
  if (obstacle !== null) return obstacle;
  // A change back to the original values needs no further decision, and a rollback is decided by its revision.
  const isPlain = holder === undefined || changed.length === 0 || action.intent === "rollback";
  if (isPlain && lengthMs === undefined) return isRefusal(planned) ? planned : { ...planned, takes };

  const whole = isPlain
    ? planned
    : await planAhead(planning, { invocation, object: edits.object, owner, edits: takeOver.fields });
  if (isRefusal(whole)) return whole;
  const plan = isRefusal(planned) ? planWithoutWrite(planning, whole, live) : planned;
  const fromOriginal = isPlain ? [] : await toSteps(planning, "from the original value", { invocation, plan: whole });
  if (isRefusal(fromOriginal)) return fromOriginal;
  const inherited = await inheritedTiming(planning, isRefusal(planned) ? holders : []);
  if (isRefusal(inherited)) return inherited;
  const undo = isPlain ? whole.undo : undoToOriginal(planning, whole.undo);
  const back =
    lengthMs === undefined
      ? null
      : await planWayBack(planning, { plan, undo, invocation, live, owner, lengthMs, ...takeOver });
  if (isRefusal(back)) return back;
  const questions = distinctSteps([...fromOriginal, ...inherited.questions, ...(back?.questions ?? [])]);
  const timed: PlannedTiming = { ...inherited, questions, ...(back && { wayBack: back.wayBack }) };
  return withTiming({ ...plan, undo, takes, edits }, timed, { ...takeOver, hidden });
}

/** Such an edit also writes items that nobody named, so it must neither end their time nor be ended by their change. */
const isWholeList = ({ before, after }: Edit): boolean => Array.isArray(before) || Array.isArray(after);

/** An undo that takes its values from this request would set the temporary ones for good. */
function undoToOriginal({ input }: Planning, undo: Undo): Undo {
  if (undo.kind === "none" || undo.invocation.args.undo === undefined) return undo;
  const earlier = `${input.action.name} NAME --undo REQUEST`;
  return {
    kind: "none",
    because: `it replaces a temporary text. For the original, name the first request: ${earlier}`,
  };
}

/** The ids that belong to another private incident than the command's. */
type Hidden = readonly string[];

async function listHidden({ deps, input }: Planning, holders: readonly TimedEdit[]): Promise<Hidden> {
  const ids = holders.map(({ id }) => id);
  const incidents = ids.length === 0 ? [] : [...(await deps.store.incidents.privateIncidentsFor(ids))];
  return incidents.flatMap(([id, incident]) => (incident === input.commandContext.incident?.id ? [] : id));
}

const formatRequest = (id: string, hidden: Hidden): string => (hidden.includes(id) ? "An earlier request" : id);
const formatCancel = (id: string, hidden: Hidden): string => `\`/ops cancel ${hidden.includes(id) ? "REQUEST" : id}\``;

function checkTakeOver(
  { input }: Planning,
  { holders, changed }: TakeOver,
  { owner, hidden }: Pick<TakenFields, "owner"> & { readonly hidden: Hidden },
): Refusal | null {
  const [holder] = holders;
  if (holder !== undefined && (input.args as Readonly<Record<string, unknown>>)[undoIfWorseParam] === true)
    return noExactUndo("The undo would restore the temporary value for good.");
  if (lengthArgument(input.args) === undefined) return null;
  const other = holders.find((earlier) => earlier.owner !== owner);
  if (other !== undefined)
    return refuse(
      "unsupported-strategy",
      `${formatRequest(other.id, hidden)} has set this for a time in ${ownerTitles[other.owner]}, and this change would go to ${ownerTitles[owner]}.`,
      `Make it the same way, or end the first one: ${formatCancel(other.id, hidden)}`,
    );
  // The return would leave out pods that the first change has restarted.
  const { restart = "all" } = input.invocation?.args ?? {};
  const wider = holders.find(({ typedArgs }) => restart !== "all" && typedArgs.restart !== restart);
  if (wider !== undefined)
    return refuse(
      "unsupported-strategy",
      `${formatRequest(wider.id, hidden)} has set this for a time, and its return restarts more than this one would.`,
      "Leave out --restart.",
    );
  if (changed.length > 0) return null;
  const hint = holder === undefined ? "Type it without “for”." : `To go back now: ${formatCancel(holder.id, hidden)}`;
  return refuse("bad-argument", "That is the original value, so nothing would be left to return.", hint);
}

const distinctSteps = (steps: readonly StepQuestion[]): readonly StepQuestion[] =>
  distinctBy(steps, (step) => JSON.stringify({ ...step, step: "" }));

/** The verb's offer would repeat the command with its `for`, so a plan with a return has a button of its own. */
function withTiming(
  plan: Plan & { readonly edits: Edits },
  timed: PlannedTiming,
  takeOver: TakeOver & { readonly hidden: Hidden },
): Plan {
  const { offer: _, ...withoutOffer } = plan;
  const { wayBack } = timed;
  const lines = takeOver.holders.map(({ id, fields, owner }) => {
    const names = formatFields(fields.filter(({ path }) => takeOver.fields.some((own) => overlaps(own.path, path))));
    const held = `${formatRequest(id, takeOver.hidden)} has set ${names} for a time`;
    if (owner !== "cluster" && owner !== plan.takes?.owner)
      return `${held} in ${ownerTitles[owner]}, which this change does not reach.`;
    const effect = wayBack === undefined ? "This change lasts, and ends that." : "This change takes over its return.";
    return `${held}. ${effect}`;
  });
  const values = (wayBack?.fields ?? []).map(({ path, before, after }): Json => [path, before ?? null, after ?? null]);
  const risks = (wayBack?.risks ?? []).flatMap(({ kind, level, isIndirect }) =>
    level === "high" && !isIndirect ? kind : [],
  );
  return {
    ...(wayBack === undefined ? plan : withoutOffer),
    title: wayBack === undefined ? plan.title : `${plan.title}, for ${formatDuration(wayBack.lengthMs)}`,
    highlights: [...(plan.highlights ?? []), ...lines],
    timed,
    digest: digestOf({
      change: plan.digest,
      lengthMs: wayBack?.lengthMs ?? null,
      owner: wayBack?.owner ?? null,
      values,
      risks: [...new Set(risks)].sort(),
    }),
  };
}

// Plans the return that is approved with a timed edit. It refuses where the bot could not keep or restore the values.

import { formatField, isSame } from "../../../changes/history/timed-fields.ts";
import { canonicalJson } from "../../../core/json/digest.ts";
import { textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { StepQuestion } from "../../../core/policy/policy.ts";
import { type Edit, invertEdits } from "../../../core/records/edit.ts";
import { allObjectChanges, type Invocation, objectChanges, type Plan, type Undo } from "../../../core/records/plan.ts";
import { hasSecretInput } from "../../../core/records/secret-input.ts";
import type { OwnerName, PlannedReturn } from "../../../core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { redactedMask } from "../../../core/secrets/secrets.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { commandText } from "../../../dispatch/api/arguments.ts";
import { checkNoTemporaryChange } from "../../../dispatch/api/temporary-changes.ts";
import { applyEdits, valueAt } from "../../../kubernetes/edits.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { type Planning, planAhead, toSteps } from "./ahead.ts";
import { joinScopes, toScope } from "./scope.ts";
import type { TakeOver } from "./take-over.ts";

interface TimedChange extends TakeOver {
  readonly plan: Plan;
  /** The command that goes back to the original values. */
  readonly undo: Undo;
  readonly invocation: Invocation;
  readonly live: Live;
  readonly owner: OwnerName;
  readonly lengthMs: number;
}

export const noReturn = (why: string): Refusal =>
  refuse("no-exact-undo", `The bot can't make this change for a time. ${why}`, "Type it without “for”.");

/** Slack's limit for the value of a button. */
const maxButtonValue = 2_000;

export async function planWayBack(
  planning: Planning,
  change: TimedChange,
): Promise<{ readonly wayBack: PlannedReturn; readonly questions: readonly StepQuestion[] } | Refusal> {
  const { action, args } = planning.input;
  const { plan, undo, live, owner, lengthMs } = change;
  const fields = change.changed.map((field) => withStoredValue(plan, field));
  const obstacle = await checkReturnable(planning, change, fields);
  if (obstacle !== null) return obstacle;
  const { for: length = "", undoIfWorse: _, ...typed } = change.invocation.args;
  const spelled = undo.kind === "command" && undo.invocation.verb === action.name ? undo.invocation.args : null;
  const { target = "" } = typed;
  const planWith = async (given: Invocation["args"]) => {
    const invocation = { verb: action.name, args: { ...given, target, for: length } };
    const ahead = { invocation, object: live.ref, owner, edits: invertEdits(fields), isReturn: true } as const;
    return { invocation, back: await planAhead(planning, ahead) };
  };
  // An undo may refer to the change's own request, which is not written yet.
  const byUndo = spelled === null ? null : await planWith(spelled);
  const isSpelled = byUndo !== null && !isRefusal(byUndo.back);
  const { invocation, back } = isSpelled ? byUndo : await planWith(typed);
  if (isRefusal(back)) return { ...back, message: `Its return would be refused: ${back.message}` };
  // A rule for the temporary value need not permit the original one, which was there before.
  const sets = plan.sets ?? action.sets?.(args);
  const typedSets = sets ? { sets } : {};
  const questions = await toSteps(planning, "return", { invocation, plan: { ...back, ...typedSets } });
  if (isRefusal(questions)) return questions;
  const keep = escapedText(commandText(action, typed));
  const isTypable = keep.length <= maxButtonValue && !hasSecretInput(plan);
  const wayBack: PlannedReturn = {
    lengthMs,
    object: live.ref,
    owner,
    fields,
    invocation,
    typedArgs: { ...typed, for: length },
    ...typedSets,
    title: back.title,
    risks: back.risks.filter((risk) => risk.isKnown !== true && !plan.risks.some(({ says }) => says === risk.says)),
    scope: joinScopes([toScope(plan), toScope(back), ...change.holders.map(({ scope }) => scope)]),
    isSpelled,
    ...(isTypable && { keep }),
  };
  return { wayBack, questions };
}

/** The server or a webhook may complete a value or fill in a default, which must not look like somebody's change later. */
function withStoredValue({ changes }: Plan, field: Edit): Edit {
  const stored = valueAt(objectChanges(changes)[0]?.after, field.path);
  return stored === undefined ? field : { ...field, after: stored };
}

async function checkReturnable(
  { deps, ports, input }: Planning,
  { plan, live }: TimedChange,
  fields: readonly Edit[],
): Promise<Refusal | null> {
  if (input.commandContext.isStep === true || input.commandContext.isAhead === true)
    return noReturn("Only its run undoes a step.");
  if (input.invocation?.args.restart === "none")
    return withHint(
      "Use --restart needed, or leave out “for”.",
      noReturn("With --restart none, a pod that starts meanwhile would keep the temporary value."),
    );
  for (const edits of [fields, invertEdits(fields)]) {
    const object = applyEdits(live.object, edits);
    const shown = maskFields(ports.clusters.get(live.ref.cluster)?.hide(object) ?? object, redactedMask);
    const secret = edits.find(({ path, after }) => !isSame(path, valueAt(shown, path), after));
    if (secret !== undefined)
      return noReturn(`It would have to store a value of ${formatField(secret)} that looks like a secret.`);
  }
  const moved = fields.find((field) => isUsedByLaterItem(live, field));
  if (moved !== undefined)
    return noReturn(`${formatField(moved)} would come back at the end of its list, after a variable that uses it.`);
  const isRenamed = allObjectChanges(plan.changes).some(
    ({ object, operation, before, after }) =>
      object.kind.kind === live.ref.kind.kind &&
      (operation !== "update" || textAt(before, "metadata", "name") !== textAt(after, "metadata", "name")),
  );
  if (isRenamed) return noReturn(`${fullName(live.ref)} gets another name with each change.`);
  return checkNoTemporaryChange(deps.store.temporaryChanges, live.ref, undefined);
}

/** Kubernetes expands `$(NAME)` only from the variables that come before it. */
function isUsedByLaterItem({ object }: Live, { path, after }: Edit): boolean {
  const last = path.at(-1);
  if (after !== undefined || typeof last !== "object") return false;
  return canonicalJson(valueAt(object, path.slice(0, -1)) ?? null).includes(`$(${last.name})`);
}

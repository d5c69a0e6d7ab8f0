// The undo of `set config`: a command that spells the old values, or one that takes them from the stored request.

import { at, type Json, textAt } from "../../../core/json/json.ts";
import { withoutHash } from "../../../core/kube/generated-name.ts";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { PastChanges } from "../../../core/ports/past-changes.ts";
import type { ConfigGoal } from "../../../core/records/config-users.ts";
import type { Edit } from "../../../core/records/edit.ts";
import { allObjectChanges, type Goal, type Invocation, type Undo } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { isHiddenValue } from "../../../core/secrets/hidden-value.ts";
import { hasRedactedText } from "../../../core/secrets/secret-tag.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { canSpell, formatKeyValues, type KeyValue } from "../../../core/verbs/key-values.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { readPastPlan } from "../edits/past-plan.ts";
import { editedKey, formatSetting } from "./keys.ts";

/** Leaves room in a button for the target, the flags and Slack's escapes. */
const maxSpelledLength = 300;

const toPair = (key: string, value: Json | undefined): KeyValue => ({ key, value: value?.toString() ?? null });

interface UndoOptions {
  readonly restart: string | undefined;
  /** Absent outside the running bot. */
  readonly request: string | undefined;
}

export function undoByCommand(
  { ref }: Live,
  inverse: readonly Edit[],
  { restart, request = "REQUEST" }: UndoOptions,
): { readonly invocation: Invocation; readonly says: string } {
  const pairs = inverse.map((edit) => toPair(editedKey(edit), edit.after));
  const data = formatKeyValues(pairs);
  const isPlain = ({ key, value }: KeyValue) => value === null || !(value.includes("\n") || isHiddenValue(key, value));
  const isSpelled = data.length <= maxSpelledLength && pairs.every(isPlain) && canSpell(pairs);
  const args = { target: fullName(ref), ...(isSpelled ? { data } : { undo: request }), ...(restart && { restart }) };
  const says = isSpelled
    ? `${formatSetting(inverse)} again`
    : `Restore the old text of ${pairs.map(({ key }) => key).join(", ")}`;
  return { invocation: { verb: "set config", args }, says };
}

interface Kept {
  /** The ConfigMap's name after the change. */
  readonly target: ObjectRef;
  readonly edits: readonly Edit[];
  /** The ConfigMap before the change, without the values of Secrets. A request keeps no more of it. */
  readonly before: Json;
  readonly isDirect: boolean;
}

/** There is no undo if an old value repeats a Secret's, or if only its owner had it. */
export function withKeptValues(undo: Undo, { target, edits, before, isDirect }: Kept): Undo {
  if (undo.kind === "none") return undo;
  const { verb, args } = undo.invocation;
  const lost = edits.filter((edit) => {
    const kept = at(before, "data", editedKey(edit));
    const isHidden = textAt(kept).includes("***") && kept !== edit.before;
    return args.undo === undefined ? isHidden : kept !== edit.before;
  });
  if (lost.length === 0) return { ...undo, invocation: { verb, args: { ...args, target: fullName(target) } } };
  const wayBack = isDirect ? "Apply the old manifest again." : "Revert the commit, or roll the release back.";
  return {
    kind: "none",
    because: `the bot does not keep the old text of ${lost.map(editedKey).join(", ")}. ${wayBack}`,
  };
}

const findConfigGoal = (goals: readonly Goal[]): ConfigGoal | undefined =>
  goals.flatMap((goal) => (goal.kind === "commit" ? goal.afterwards : [goal])).find((goal) => goal.kind === "config");

const plainName = (object: ObjectRef): string => fullName({ ...object, name: withoutHash(object.name) });

/** Old values may be secrets, so they go to no other ConfigMap, which other people might read. */
function isSameConfigMap(changed: ObjectRef, goal: ConfigGoal, target: ObjectRef): boolean {
  if (plainName(goal.object) !== plainName(changed)) return false;
  const isGenerated = goal.object.name !== changed.name;
  if (isGenerated) return plainName(target) === plainName(changed) && plainName(target) !== fullName(target);
  return fullName(target) === fullName(changed) && target.uid === goal.object.uid;
}

/** The values that a request replaced in this ConfigMap, or in an earlier generation of it. */
export async function readReplacedValues(
  pastChanges: PastChanges,
  { request, target }: { readonly request: string; readonly target: ObjectRef },
  context: CommandContext,
): Promise<readonly KeyValue[] | Refusal> {
  const plan = await readPastPlan(pastChanges, request, context);
  const goal = findConfigGoal(plan?.goals ?? []);
  const change =
    goal && allObjectChanges(plan?.changes ?? []).find(({ object }) => isSameConfigMap(object, goal, target));
  const hint = `Its recent changes: \`/ops changes ${target.cluster}:${target.namespace}/\``;
  if (plan === undefined || !change?.before || !goal?.keys.length)
    return refuse("no-such-request", `The bot has no such request that set keys of ${fullName(target)}.`, hint);
  if (plan.undo.kind === "none") return refuse("no-history", `It has no undo: ${plan.undo.because}`, hint);
  const pairs = goal.keys.map((key) => toPair(key, at(change.before, "data", key)));
  if (plan.isRedacted === true && hasRedactedText(pairs))
    return refuse("no-history", `The bot no longer has the old text of ${goal.keys.join(", ")}.`, hint);
  return pairs;
}

// Spells the `patch` command that leads from one state of an object to another.

import { sameJson } from "../../../core/json/digest.ts";
import { type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { Edit, FieldPath } from "../../../core/records/edit.ts";
import type { Invocation } from "../../../core/records/plan.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { checkPatchValues } from "../../../core/verbs/patch-text.ts";
import { quoteValue } from "../../../core/verbs/value-quoting.ts";
import { applyEdits, indexIn, valueAt } from "../../../kubernetes/edits.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { jsonPointer, mergedByName, nameTests } from "../edits/call.ts";
import { checkFields } from "./body.ts";
import { listEdits } from "./edits.ts";
import { asShown } from "./hidden.ts";
import type { PatchType } from "./params.ts";

/** A button holds 2,000 characters, with the target and the flags. */
const maxLength = 1_400;

/**
 * Pure. For an undo, `from` is the object after the change. Returns null if nothing differs, or if the command would hold
 * a hidden value or be too long. Pass both through `cluster.hide` first if they may hold copies of a Secret's values.
 */
export function patchBetween(ref: ObjectRef, from: JsonObject, to: JsonObject): Invocation | null {
  const states = { from: normalizeObject(from), to: normalizeObject(to) };
  const { edits, type, body } = spellPatch(ref.kind.group, states);
  const shown = asShown(states.to);
  if (edits.length === 0 || edits.some(({ path, after }) => !sameJson(after, valueAt(shown, path)))) return null;
  const patch = JSON.stringify(body);
  if (quoteValue(patch).length > maxLength || redact(patch) !== patch) return null;
  if ((checkPatchValues(body) ?? checkFields(ref, body)) !== null) return null;
  return { verb: "patch", args: { target: typedName(ref), ...(type !== "strategic" && { type }), patch } };
}

interface States {
  readonly from: JsonObject;
  readonly to: JsonObject;
}

export interface SpelledPatch {
  readonly edits: readonly Edit[];
  readonly type: PatchType;
  readonly body: Json;
}

/** Checks nothing: the patch may hold a hidden value. `group` is the object's API group. */
export function spellPatch(group: string, states: States): SpelledPatch {
  const edits = editsByName(states);
  return { edits, ...spell(group, edits, states) };
}

/** A list without names is written whole, because an index may mean another item later. */
function editsByName({ from, to }: States): readonly Edit[] {
  const paths = listEdits(from, to).map(({ path }) => {
    const index = path.findIndex((step) => typeof step === "number");
    return index === -1 ? path : path.slice(0, index);
  });
  const distinct = new Map(paths.map((path) => [JSON.stringify(path), path]));
  return [...distinct.values()].map((path) => ({ path, before: valueAt(from, path), after: valueAt(to, path) }));
}

const isItem = (path: FieldPath): boolean => typeof path.at(-1) === "object";
const isInItem = ({ path }: Edit): boolean => path.some((step) => typeof step === "object");

/** Merge patches come first: they do the same whether or not the change is made, so they can be dry-run before it. */
function spell(group: string, edits: readonly Edit[], states: States): { type: PatchType; body: Json } {
  const merged = edits.map(({ path, after }) =>
    after === undefined && isItem(path)
      ? { path: [...path, "$patch"], after: "delete" }
      : { path, after: after ?? null },
  );
  if (!edits.some(isInItem)) return { type: "merge", body: applyEdits({}, merged) };
  if (!isBuiltInGroup(group) || !edits.every(isStrategic)) return { type: "json", body: toOperations(edits, states) };
  const orders = edits.flatMap(({ path, after }) => {
    if (!isItem(path) || after === undefined) return [];
    const names = listAt(valueAt(states.to, path.slice(0, -1))).map((item) => ({ name: textAt(item, "name") }));
    return { path: [...path.slice(0, -2), `$setElementOrder/${path.at(-2)}`], after: names };
  });
  // The items of the patch must stand in that order too.
  const position = ({ path }: Pick<Edit, "path">) => jsonPointer(states.to, path);
  const sorted = merged.toSorted((a, b) => position(a).localeCompare(position(b), "en", { numeric: true }));
  return { type: "strategic", body: applyEdits({}, [...sorted, ...orders]) };
}

/** A strategic patch replaces these lists. Others it may merge, by keys that only the server knows. */
const replacedLists: readonly unknown[] = ["args", "command", "envFrom", "tolerations"];

const isStrategic = ({ path, before, after }: Edit): boolean =>
  path.every((step, index) => typeof step === "string" || mergedByName.includes(path[index - 1])) &&
  (!Array.isArray(before) || after === undefined || replacedLists.includes(path.at(-1)));

/** New items come last and in their order, so that each index is right when its turn comes. */
function toOperations(edits: readonly Edit[], { from, to }: States): readonly Json[] {
  const isNewItem = ({ path, before }: Edit) => isItem(path) && before === undefined;
  const operations: Json[] = [];
  let object = from;
  for (const { path: whole } of edits.toSorted((a, b) => Number(isNewItem(a)) - Number(isNewItem(b)))) {
    // A parent that only one side has is added or removed whole.
    const depth = whole.findIndex((_, at) =>
      [object, to].some((side) => valueAt(side, whole.slice(0, at + 1)) === undefined),
    );
    const path = depth === -1 ? whole : whole.slice(0, depth + 1);
    const value = valueAt(to, path);
    if (sameJson(value, valueAt(object, path))) continue;
    const last = path.at(-1);
    const parent = path.slice(0, -1);
    if (typeof last === "object" && value !== undefined) {
      const index = indexIn(valueAt(to, parent), last);
      operations.push(...nameTests(object, parent), {
        op: "add",
        path: jsonPointer(object, [...parent, index]),
        value,
      });
      object = applyEdits(object, [
        { path: parent, after: listAt(valueAt(object, parent)).toSpliced(index, 0, value) },
      ]);
      continue;
    }
    const pointer = jsonPointer(object, path);
    operations.push(
      ...nameTests(object, path),
      value === undefined ? { op: "remove", path: pointer } : { op: "add", path: pointer, value },
    );
    object = applyEdits(object, [{ path, after: value }]);
  }
  return operations;
}

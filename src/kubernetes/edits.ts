// Reads and applies edits on Kubernetes objects, and finds the edits between two of them.

import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { parseQuantity } from "../core/kube/parse-quantity.ts";
import type { Edit, FieldPath, FieldStep } from "../core/records/edit.ts";
import { itemNames } from "./three-way-merge.ts";

/** -1 where the list has no item of that name. */
export const indexIn = (list: Json | undefined, step: Exclude<FieldStep, string>): number =>
  typeof step === "number" ? step : listAt(list).findIndex((item) => textAt(item, "name") === step.name);

export function valueAt(object: Json | undefined, path: FieldPath): Json | undefined {
  return path.reduce<Json | undefined>(
    (value, step) => (typeof step === "string" ? at(value, step) : listAt(value)[indexIn(value, step)]),
    object,
  );
}

/** The cluster writes `0.5` CPUs as `500m`, and an empty variable without its `value`. */
export function isSameValue(path: FieldPath, a: Json | undefined, b: Json | undefined): boolean {
  if (canonicalJson(a ?? null) === canonicalJson(b ?? null)) return true;
  if (path.at(-2) === "env" && isJsonObject(a) && isJsonObject(b))
    return canonicalJson({ value: "", ...a }) === canonicalJson({ value: "", ...b });
  const amount = path.includes("resources") && isScalar(a) && isScalar(b) ? parseQuantity(String(a)) : null;
  return amount !== null && amount === parseQuantity(String(b));
}

export const isScalar = (value: Json | undefined): value is string | number | boolean =>
  value !== undefined && typeof value !== "object";

/** Whether the edit leaves nothing to do in this object. */
export const isApplied = (object: Json | undefined, { path, after }: Pick<Edit, "path" | "after">): boolean =>
  isSameValue(path, valueAt(object, path), after);

/** Missing parents are created. A new item goes to the end of its list, and a list that loses its last item goes too. */
export function applyEdits(object: JsonObject, edits: readonly Pick<Edit, "path" | "after">[]): JsonObject {
  return edits.reduce((result, { path, after }) => mapAt(withValue(result, path, after)), object);
}

function withValue(parent: Json | undefined, [step, ...rest]: FieldPath, value: Json | undefined): Json | undefined {
  if (step === undefined) return value;
  const old = valueAt(parent, [step]);
  if (old === undefined && value === undefined) return parent;
  const child = withValue(old ?? (typeof step === "object" ? { name: step.name } : undefined), rest, value);
  if (typeof step === "string") {
    const { [step]: _removed, ...others } = mapAt(parent);
    return child === undefined ? others : { ...mapAt(parent), [step]: child };
  }
  const index = old === undefined ? listAt(parent).length : indexIn(parent, step);
  const list = listAt(parent).toSpliced(index, 1, ...(child === undefined ? [] : [child]));
  return list.length === 0 ? undefined : list;
}

/** The smallest edits from one value to the other, which both stand at `path`. The order of named items is ignored. */
export function editsBetween(before: Json | undefined, after: Json | undefined, path: FieldPath = []): readonly Edit[] {
  if (isSameValue(path, before, after)) return [];
  const steps = stepsInto(before, after);
  if (steps === null) return [{ path, before, after }];
  return steps.flatMap((step) => editsBetween(valueAt(before, [step]), valueAt(after, [step]), [...path, step]));
}

/** Returns null if the value can only be replaced as a whole. */
function stepsInto(before: Json | undefined, after: Json | undefined): readonly FieldStep[] | null {
  if (isJsonObject(before) && isJsonObject(after)) return [...new Set([...Object.keys(before), ...Object.keys(after)])];
  if (![before, after].every((side) => side === undefined || Array.isArray(side))) return null;
  const [old, next] = [listAt(before), listAt(after)];
  const [oldNames, nextNames] = [itemNames(old), itemNames(next)];
  if (oldNames !== null && nextNames !== null)
    return [...new Set([...oldNames, ...nextNames])].map((name) => ({ name }));
  return old.length === next.length ? old.map((_, index) => index) : null;
}

/**
 * The edits by which a manifest would change a stored value. What the manifest leaves out may be a default, and the
 * server stores no empty values, so neither counts.
 */
export function editsByManifest(
  stored: Json | undefined,
  manifest: Json | undefined,
  path: FieldPath,
): readonly Edit[] {
  const isEmpty = (value: Json): boolean =>
    !value || (typeof value === "object" && Object.values(value).every(isEmpty));
  return editsBetween(stored, manifest, path).filter(
    ({ before, after }) => after !== undefined && after !== null && !(before === undefined && isEmpty(after)),
  );
}

// Splits a change of an object into the smallest fields that are set, added or removed.
import { canonicalJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { FieldStep } from "../../core/records/edit.ts";
import { itemNames } from "../three-way-merge.ts";
import { isEmptyCollection, withValue } from "./assignments.ts";
import { hasValue, isOptionalMap, pathToWrite, valueIn, type WantedField } from "./fields.ts";

/**
 * The fields to write into a manifest. `editsBetween` says what differs in meaning, so it ignores the order of items and
 * the spelling of quantities. This keeps both, and sets the keys of an optional map one by one.
 */
function fieldsBetween(
  before: Json | undefined,
  after: Json | undefined,
  path: readonly FieldStep[],
): readonly WantedField[] {
  if (canonicalJson(before ?? null) === canonicalJson(after ?? null)) return [];
  const sides = [before, after].filter((side) => side !== undefined && side !== null);
  const isMaps = isOptionalMap(path.at(-1)) || (sides.length === 2 && !isEmptyCollection(after));
  if (isMaps && sides.every(isJsonObject))
    return [...new Set([before, after].flatMap((side) => Object.keys(mapAt(side))))].flatMap((key) =>
      fieldsBetween(at(before, key), at(after, key), [...path, key]),
    );
  const steps = sides.every(Array.isArray) ? itemSteps(listAt(before), listAt(after), path.at(-1)) : null;
  if (steps === null) return [{ path, value: after ?? undefined }];
  return steps.flatMap((step) =>
    fieldsBetween(valueIn(before, { path: [step] }), valueIn(after, { path: [step] }), [...path, step]),
  );
}

/** null if the list must be replaced as a whole. */
function itemSteps(before: readonly Json[], after: readonly Json[], key?: FieldStep): readonly FieldStep[] | null {
  const [old, now] = [before, after].map((list) => (list.length === 0 ? [] : itemNames(list)));
  if (!old || !now) return before.length === after.length && !old && !now ? [...before.keys()] : null;
  const kept = old.filter((name) => now.includes(name));
  // A new item is appended, which is wrong if an item depends on those before it.
  const isOrdered = key === "initContainers" || after.some((item) => textAt(item, "value").includes("$("));
  const order = isOrdered ? now : now.filter((name) => old.includes(name));
  if (kept.some((name, index) => order[index] !== name)) return null;
  return [...new Set([...old, ...now])].map((name) => ({ name }));
}

/** Translates the change to the object that the owner renders, which may have fewer or more fields than the cluster's. */
export function fieldsFor(rendered: KubeObject, fields: readonly WantedField[]): readonly WantedField[] {
  const found: WantedField[] = [];
  let wanted = rendered;
  for (const field of fields) {
    const next = hasValue(wanted, field) ? null : withField(wanted, field);
    const parts = next === null ? [field] : fieldsBetween(wanted, next, []);
    found.push(...parts);
    wanted = next ?? wanted;
  }
  const isWithin = (inner: WantedField, outer: WantedField) =>
    canonicalJson(inner.path.slice(0, outer.path.length)) === canonicalJson(outer.path);
  // A later field may complete an item that an earlier one adds.
  return found
    .filter((field, index) => !found.slice(0, index).some((earlier) => isWithin(field, earlier)))
    .map((field) => (pathToWrite(wanted, field.path) === null ? field : { ...field, value: valueIn(wanted, field) }));
}

/** A missing variable is added for its value. null if another item on the way is missing, such as the container. */
function withField(object: KubeObject, { path, value }: WantedField): KubeObject | null {
  const direct = pathToWrite(object, path);
  if (direct !== null) return mapAt(withValue(object, { path: direct, value }));
  const end = path.indexOf("env") + 2;
  const variable = path[end - 1];
  if (end === 1 || end >= path.length || typeof variable !== "object") return null;
  const started = withField(object, { path: path.slice(0, end), value: { name: variable.name } });
  return started === null || pathToWrite(started, path) === null ? null : withField(started, { path, value });
}

// Reads the wanted fields in a rendered object, and says whether it has their values.
import { at, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { FieldStep } from "../../core/records/edit.ts";
import { isScalar, valueAt } from "../edits.ts";
import { parseQuantity } from "../quantity.ts";
import { isEmptyCollection, type Path, withValue } from "./assignments.ts";

export interface WantedField {
  readonly path: readonly FieldStep[];
  /** undefined removes the field. */
  readonly value: Json | undefined;
}

export interface Identity {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** What must change. */
export interface Target {
  /** Any object, also a ConfigMap. */
  readonly workload: Identity;
  readonly fields: readonly WantedField[];
  /**
   * An entry of a patch that would repeat its base is removed, and variables may change places where that means nothing.
   * The older verbs go without it, because their waiting requests must find the same edit again.
   */
  readonly tidiesPatches?: boolean;
}

export const stepName = (step: FieldStep): string => (typeof step === "object" ? step.name : String(step));

/** A named item that is missing has the index -1. */
export function pathIn(object: Json | undefined, steps: readonly FieldStep[]): Path {
  const path: (string | number)[] = [];
  const indexOf = (name: string) => listAt(object, ...path).findIndex((item) => textAt(item, "name") === name);
  for (const step of steps) path.push(typeof step === "object" ? indexOf(step.name) : step);
  return path;
}

/** Where a value is written: a missing last item goes to the end of its list. null if an item on the way is missing. */
export function pathToWrite(object: Json | undefined, steps: readonly FieldStep[]): Path | null {
  const path = pathIn(object, steps);
  const parent = path.slice(0, -1);
  if (parent.includes(-1)) return null;
  return path.at(-1) === -1 ? [...parent, listAt(object, ...parent).length] : path;
}

export const valueIn = (object: Json | undefined, { path }: Pick<WantedField, "path">): Json | undefined =>
  valueAt(object, path);

/** An empty one of these means the same as none. That is not true of `emptyDir` or a selector. */
export const isOptionalMap = (key: FieldStep | undefined): boolean =>
  /^(resources|limits|requests|labels|annotations|nodeSelector|securityContext|data)$/.test(String(key));

export function hasValue(object: KubeObject, field: WantedField): boolean {
  const found = valueIn(object, field);
  if (field.value !== undefined) return isSame(found, field.value, field.path);
  const isNone = (Array.isArray(found) || isOptionalMap(field.path.at(-1))) && isEmptyCollection(found);
  // A null under a key of the user's choice becomes an empty text.
  return found === undefined || isNone || (found === null && !isOptionalMap(field.path.at(-2)));
}

/** The cluster writes `0.5` CPUs as `500m`. */
function isSame(found: Json | undefined, wanted: Json | undefined, path: readonly FieldStep[]): boolean {
  if (isScalar(wanted) && isScalar(found)) {
    const amount = path.slice(0, -1).includes("resources") ? parseQuantity(String(wanted)) : null;
    return found === wanted || (amount !== null && amount === parseQuantity(String(found)));
  }
  if (typeof found !== "object" || typeof wanted !== "object" || found === null || wanted === null)
    return found === wanted;
  if (Array.isArray(found) !== Array.isArray(wanted)) return false;
  const keys = new Set(
    [found, wanted].flatMap((side): Path => (Array.isArray(side) ? [...side.keys()] : Object.keys(side))),
  );
  return [...keys].every((key) => isSame(at(found, key), at(wanted, key), [...path, key]));
}

/** Leaves out the fields, and the maps and lists on the way to them that hold nothing else. */
export function withoutFields(object: KubeObject, fields: readonly WantedField[]): KubeObject {
  return fields.reduce((now, field) => {
    const path = pathIn(now, field.path);
    const last = field.path.at(-1);
    // The items after it keep their indexes.
    const isInner = typeof last === "number" && last < listAt(now, ...path.slice(0, -1)).length - 1;
    const isBlank = (rest: Json) => rest === null || isEmptyCollection(rest);
    return mapAt(withValue(now, { path, value: isInner ? null : undefined }, isBlank));
  }, object);
}

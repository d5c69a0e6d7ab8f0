// Lists the fields that differ between two states of an object, as edits and as keys for the policy.

import { sameJson } from "../../../core/json/digest.ts";
import { isJsonObject, type Json, listAt, mapAt } from "../../../core/json/json.ts";
import type { Assignment } from "../../../core/policy/edited.ts";
import type { Edit, FieldPath, FieldStep } from "../../../core/records/edit.ts";
import { isScalar, valueAt } from "../../../kubernetes/edits.ts";
import { itemNames } from "../../../kubernetes/three-way-merge.ts";

type Value = Json | undefined;

/** Unlike `editsBetween`, this sees a new order of a list, and takes the first label as a key of its own. */
export function listEdits(before: Value, after: Value, path: FieldPath = []): readonly Edit[] {
  if (sameJson(before, after)) return [];
  const steps = keysInto(before, after, path) ?? itemsInto(before, after, path);
  if (steps.length === 0) return [{ path, before, after }];
  return steps.flatMap((step) => listEdits(valueAt(before, [step]), valueAt(after, [step]), [...path, step]));
}

const plainMaps: readonly unknown[] = ["labels", "annotations", "data", "requests", "limits"];

function keysInto(before: Value, after: Value, path: FieldPath): readonly string[] | null {
  const isMap = (side: Value) => isJsonObject(side) || (side === undefined && plainMaps.includes(path.at(-1)));
  return isMap(before) && isMap(after) ? Object.keys({ ...mapAt(before), ...mapAt(after) }) : null;
}

function itemsInto(before: Value, after: Value, path: FieldPath): readonly FieldStep[] {
  if (![before, after].every((side) => side === undefined || listAt(side).length > 0)) return [];
  const old = itemNames(listAt(before));
  const next = itemNames(listAt(after));
  if (old === null || next === null)
    return listAt(before).length === listAt(after).length ? [...listAt(after).keys()] : [];
  const all = [...new Set([...old, ...next])];
  // An edit adds its item at the end. That is the same only in lists whose order means nothing.
  const ordered = unordered.includes(path.at(-1)) ? next.filter((name) => old.includes(name)) : next;
  const keepsOrder = sameJson(
    ordered,
    all.filter((name) => ordered.includes(name)),
  );
  const refersToOthers = path.at(-1) === "env" && JSON.stringify(after ?? []).includes("$(");
  const isAppended = sameJson(
    next,
    all.filter((name) => next.includes(name)),
  );
  return (refersToOthers ? isAppended : keepsOrder) ? all.map((name) => ({ name })) : [];
}

const unordered: readonly unknown[] = ["containers", "env", "volumes", "volumeMounts", "ports", "imagePullSecrets"];

/** The audit log gets only a value that is in the `typed` patch. */
function toAssignment(key: string, value: Value, typed: string): Assignment {
  if (value === undefined) return { key, value: null };
  return isScalar(value) && typed.includes(String(value)) ? { key, value: String(value) } : { key };
}

/** A key is the field's path with dots, such as `metadata.labels.team` or `spec.ports.http.port`. */
export const toAssignments = (edits: readonly Edit[], typed: string): readonly Assignment[] =>
  edits.map(({ path, after }) =>
    toAssignment(path.map((step) => (typeof step === "object" ? step.name : step)).join("."), after, typed),
  );

// Compares an undo with its change field by field, so that writes to other fields don't matter.

import { isDeepStrictEqual } from "node:util";
import { isJsonObject, type Json } from "../core/json/json.ts";
import { fullName } from "../core/kube/kube.ts";
import { type Edit, replicasPath, startsWith } from "../core/records/edit.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { editsBetween, isSameValue, valueAt } from "../kubernetes/edits.ts";
import { isByController } from "../kubernetes/workload-state.ts";

type Sides = Pick<PreviewedChange, "before" | "after">;

export const changedFields = ({ before, after }: Sides): readonly Edit[] =>
  editsBetween(before, after)
    .flatMap(splitMap)
    .filter((edit) => !isByController(edit));

/** A change that adds `limits` owns only its keys there. A named item, such as a variable, stays whole. */
function splitMap(edit: Edit): readonly Edit[] {
  const { path } = edit;
  const before = edit.before ?? {};
  const after = edit.after ?? {};
  const isMap = typeof path.at(-1) === "string" && isJsonObject(before) && isJsonObject(after);
  return isMap ? editsBetween(before, after, path).flatMap(splitMap) : [edit];
}

/** The server omits an empty text, and a Scale omits zero replicas. */
function isSame({ path }: Edit, a: Json | undefined, b: Json | undefined): boolean {
  const omitted = startsWith(path, replicasPath) ? 0 : "";
  return isSameValue(path, a ?? omitted, b ?? omitted);
}

export const hasNewValue = (object: Json, edit: Edit): boolean => isSame(edit, valueAt(object, edit.path), edit.after);

const isSameEdit = (a: Edit, b: Edit): boolean =>
  isDeepStrictEqual(a.path, b.path) && isSame(a, a.before, b.before) && isSame(a, a.after, b.after);

/** Edits ignore the order of named items, which matters in `env` and `initContainers`. */
const reorderings = ({ before, after }: Sides) =>
  fieldDifferences(before, after).filter(({ path }) => path.endsWith(" (order)"));

const areAllMatched = <T>(one: readonly T[], other: readonly T[], matches: (a: T, b: T) => boolean): boolean =>
  one.length === other.length && one.every((a) => other.some((b) => matches(a, b)));

/** Whether both write the same fields of the same objects, from and to the same values. */
export function writesSameFields(approved: readonly PreviewedChange[], planned: readonly PreviewedChange[]): boolean {
  return areAllMatched(
    approved,
    planned,
    (a, b) =>
      fullName(a.object) === fullName(b.object) &&
      a.object.uid === b.object.uid &&
      areAllMatched(changedFields(a), changedFields(b), isSameEdit) &&
      isDeepStrictEqual(reorderings(a), reorderings(b)),
  );
}

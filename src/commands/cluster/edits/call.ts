// Turns edits into the call that makes them in the cluster.

import { jsonPatch, patchOf } from "../../../changes/drafts/change.ts";
import type { Json, JsonObject } from "../../../core/json/json.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { Edit, FieldPath } from "../../../core/records/edit.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { applyEdits, indexIn, isScalar, valueAt } from "../../../kubernetes/edits.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

/**
 * Sends a strategic merge patch as kubectl does, where that only replaces values. All else is a JSON patch: custom
 * kinds take no strategic one, and it would put a new item at the head of its list.
 */
export function changeForEdits(live: Live, edits: readonly Edit[]): ObjectChange {
  if (isBuiltInGroup(live.ref.kind.group) && edits.every((edit) => replacesValue(live.object, edit)))
    return patchOf(live, applyEdits({}, edits));
  const body = edits.flatMap((edit, index) => operations(applyEdits(live.object, edits.slice(0, index)), edit));
  const change = patchOf(live, {});
  return { ...change, call: { ...change.call, contentType: jsonPatch, body, guard: "json-patch-test" } };
}

/** Lists whose strategic merge key is `name`. */
const mergedByName: readonly unknown[] = ["containers", "initContainers", "env", "volumes"];

function replacesValue(object: JsonObject, { path, after }: Edit): boolean {
  const isMerged = path.every((step, index) =>
    typeof step === "object" ? mergedByName.includes(path[index - 1]) : typeof step === "string",
  );
  return isMerged && isScalar(after) && isScalar(valueAt(object, path));
}

/** Tests the name of each item on the way, because the patch reaches it by its index. */
function operations(object: JsonObject, edit: Edit): readonly Json[] {
  const missing = edit.path.findIndex((_, index) => valueAt(object, edit.path.slice(0, index + 1)) === undefined);
  if (missing >= 0 && edit.after === undefined) return [];
  const path = missing < 0 ? edit.path : edit.path.slice(0, missing + 1);
  const tests = path.flatMap((step, index) =>
    typeof step === "object" && index !== missing
      ? [{ op: "test", path: `${pointer(object, path.slice(0, index + 1))}/name`, value: step.name }]
      : [],
  );
  if (edit.after === undefined) return [...tests, { op: "remove", path: pointer(object, path) }];
  // In a list, `add` would insert.
  const op = missing < 0 && typeof path.at(-1) !== "string" ? "replace" : "add";
  return [...tests, { op, path: pointer(object, path), value: valueAt(applyEdits(object, [edit]), path) ?? null }];
}

/** RFC 6901. `-` is the end of a list. */
function pointer(object: JsonObject, path: FieldPath): string {
  const tokens = path.map((step, depth) => {
    if (typeof step === "string") return step.replaceAll("~", "~0").replaceAll("/", "~1");
    const index = indexIn(valueAt(object, path.slice(0, depth)), step);
    return index < 0 ? "-" : index;
  });
  return `/${tokens.join("/")}`;
}

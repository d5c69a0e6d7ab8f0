// Turns edits into the call that makes them in the cluster.

import { jsonPatch, mergePatch, patchChange } from "../../../changes/drafts/change.ts";
import type { Json, JsonObject } from "../../../core/json/json.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { Edit, FieldPath } from "../../../core/records/edit.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { applyEdits, indexIn, isScalar, valueAt } from "../../../kubernetes/edits.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { buildMergePatch } from "../../../kubernetes/merge-patch.ts";

/**
 * Each call has the same result whether or not the edits are made already, so an undo can be dry-run before its change.
 * Values are replaced as kubectl does it. Edits that add or remove use a merge patch, which holds whole lists.
 */
export function changeForEdits(live: Live, edits: readonly Edit[]): ObjectChange {
  const { object, ref } = live;
  if (!edits.every((edit) => replacesValue(object, edit))) {
    const change = patchChange(live, buildMergePatch(object, applyEdits(object, edits)));
    return { ...change, call: { ...change.call, contentType: mergePatch } };
  }
  if (isBuiltInGroup(ref.kind.group)) return patchChange(live, applyEdits({}, edits));
  // Custom kinds take no strategic merge patch.
  const body = edits.flatMap((edit) => patchOperations(object, edit));
  const change = patchChange(live, {});
  return { ...change, call: { ...change.call, contentType: jsonPatch, body, guard: "json-patch-test" } };
}

/** Lists whose strategic merge key is `name`. */
export const mergedByName: readonly unknown[] = ["containers", "initContainers", "env", "volumes"];

function replacesValue(object: JsonObject, { path, after }: Edit): boolean {
  const isMerged = path.every((step, index) =>
    typeof step === "object" ? mergedByName.includes(path[index - 1]) : typeof step === "string",
  );
  return isMerged && isScalar(after) && isScalar(valueAt(object, path));
}

/** Builds the JSON Patch for an edit. It first tests the name of each list item in the path, since it addresses them by index. */
function patchOperations(object: JsonObject, { path, after = null }: Edit): readonly Json[] {
  return [...nameTests(object, path), { op: "add", path: jsonPointer(object, path), value: after }];
}

export function nameTests(object: JsonObject, path: FieldPath): readonly Json[] {
  return path.flatMap((step, index) =>
    typeof step === "object"
      ? [{ op: "test", path: `${jsonPointer(object, path.slice(0, index + 1))}/name`, value: step.name }]
      : [],
  );
}

/** Formats a path as a JSON Pointer (RFC 6901). */
export function jsonPointer(object: JsonObject, path: FieldPath): string {
  const tokens = path.map((step, depth) =>
    typeof step === "string"
      ? step.replaceAll("~", "~0").replaceAll("/", "~1")
      : indexIn(valueAt(object, path.slice(0, depth)), step),
  );
  return `/${tokens.join("/")}`;
}

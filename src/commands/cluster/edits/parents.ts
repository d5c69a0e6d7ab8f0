// Refuses an edit inside a list item that does not exist, because applying it would add half an item.

import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { FieldPath } from "../../../core/records/edit.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { valueAt } from "../../../kubernetes/edits.ts";

/** Only the last step of a path may name a new item. `subject` names the object in the refusal. */
export function checkParents(object: JsonObject, paths: readonly FieldPath[], subject: string): Refusal | null {
  for (const path of paths)
    for (const [index, step] of path.slice(0, -1).entries()) {
      if (typeof step !== "object") continue;
      const names = listAt(valueAt(object, path.slice(0, index))).map((item) => textAt(item, "name"));
      if (names.includes(step.name)) continue;
      const list = String(path[index - 1]);
      const missing = list === "containers" ? `container “${step.name}”` : `“${step.name}” in ${list}`;
      return refuse("bad-argument", `${subject} has no ${missing}.`, `Its ${list}: ${names.join(", ") || "none"}`);
    }
  return null;
}

/** The path up to its innermost named item. */
export const pathToItem = (path: FieldPath): FieldPath =>
  path.slice(0, path.findLastIndex((step) => typeof step === "object") + 1);

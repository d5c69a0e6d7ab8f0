// Lists the keys in which two maps differ.

import { sameJson } from "../core/json/digest.ts";
import { at, type Json, mapAt } from "../core/json/json.ts";

export function changedKeys(before: Json | undefined, after: Json | undefined): readonly string[] {
  return Object.keys({ ...mapAt(before), ...mapAt(after) }).filter((key) => !sameJson(at(before, key), at(after, key)));
}

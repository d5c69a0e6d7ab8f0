// Computes the JSON merge patch (RFC 7396) between two objects, and merges maps as Helm merges values.

import { afterSteps, atOnce, mapSteps, type Steps } from "../core/async/steps.ts";
import { getOwn } from "../core/get-own.ts";
import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject } from "../core/json/json.ts";
import { type Entry, entriesOf } from "../core/json/json-steps.ts";

/** Lists are replaced whole, as the format has it. */
export function buildMergePatch(before: JsonObject, after: JsonObject): JsonObject {
  const patch: Record<string, Json> = {};
  for (const name of Object.keys(before)) if (!Object.hasOwn(after, name)) patch[name] = null;
  for (const [name, value] of Object.entries(after)) {
    const old = getOwn(before, name);
    if (isJsonObject(old) && isJsonObject(value)) {
      const inside = buildMergePatch(old, value);
      if (Object.keys(inside).length > 0) patch[name] = inside;
    } else if (old === undefined || canonicalJson(old) !== canonicalJson(value)) patch[name] = value;
  }
  return patch;
}

/** Maps are merged, and everything else is replaced. */
export function mergedValues(base: JsonObject, overrides: JsonObject): JsonObject {
  return atOnce(mergedValuesSteps(base, overrides));
}

export function mergedValuesSteps(base: JsonObject, overrides: JsonObject): Steps<JsonObject> {
  const mergeEntry = ([key, value]: Entry): Steps<Entry> => {
    const old = at(base, key);
    if (!isJsonObject(old) || !isJsonObject(value)) return [key, value];
    return afterSteps(mergedValuesSteps(old, value), (merged): Entry => [key, merged]);
  };
  return mapSteps(entriesOf(overrides), mergeEntry, (merged: Entry[]) =>
    Object.fromEntries([...entriesOf(base), ...merged]),
  );
}

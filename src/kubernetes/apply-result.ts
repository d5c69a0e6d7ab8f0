// Works out what an apply leaves after its takeover, which the server's dry run can't see.
// Source: sigs.k8s.io/structured-merge-diff, merge/update.go and typed/merge.go.

import { sameJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";
import { applyEdits } from "./edits.ts";
import { lastAppliedPath, listManagers } from "./field-managers.ts";
import { isSetBy, runningStatePaths } from "./field-rules.ts";
import {
  findElement,
  isListItem,
  itemKeys,
  keyOf,
  type OwnedPath,
  pathKey,
  toFields,
  valueAtPath,
  withoutPaths,
  withParents,
} from "./field-sets.ts";
import type { Fields } from "./owned-fields.ts";
import { type ApplyCall, planTakeover } from "./takeover.ts";

/** The fields that the apply removes. The server may then give some of them a default. */
export function removedPaths(live: JsonObject, call: ApplyCall): readonly OwnedPath[] {
  const { shares, owned } = planTakeover(live, call);
  const staying = new Set([lastAppliedPath, ...shares.flatMap(({ kept }) => kept)].flatMap(heldBy).map(pathKey));
  const givenUp = new Map(owned.flatMap(heldBy).map((path) => [pathKey(path), path]));
  return [...givenUp.values()].filter((path) => !staying.has(pathKey(path)) && !isSetBy(mapAt(call.body), path));
}

/** A field exists for what is owned below it, while a list item has owners of its own. */
const heldBy = (path: OwnedPath): readonly OwnedPath[] => [
  ...withParents(path).filter((parent) => !isListItem(parent)),
  path,
];

/** `merged` is the live object with the manifest merged in, and the old owners still in place. */
export function afterTakeover(live: JsonObject, call: ApplyCall, merged: JsonObject): JsonObject {
  const runningState = runningStatePaths
    .filter((path) => !isSetBy(mapAt(call.body), path) && valueAtPath(live, path) !== undefined)
    .map((path) => ({ path: path.map((element) => element.slice(2)), after: valueAtPath(live, path) }));
  return applyEdits(withoutPaths(merged, removedPaths(live, call)), runningState);
}

/** Merges as the server does. The object's managedFields tell which of its lists have keys, and which maps are atomic. */
export function mergeManifest(live: JsonObject, manifest: JsonObject): JsonObject {
  return mergeMaps(live, manifest, toFields(listManagers(live).flatMap(({ paths }) => paths)));
}

function mergeValues(live: Json | undefined, wanted: Json, fields: Json | undefined): Json {
  if (Array.isArray(live) && Array.isArray(wanted)) return mergeLists(listAt(live), listAt(wanted), mapAt(fields));
  if (!isJsonObject(live) || !isJsonObject(wanted)) return wanted;

  const isAtomic = isJsonObject(fields) && Object.keys(fields).length === 0 && Object.keys(wanted).length > 0;
  return isAtomic ? wanted : mergeMaps(live, wanted, mapAt(fields));
}

function mergeMaps(live: JsonObject, wanted: JsonObject, fields: Fields): JsonObject {
  const merge = (name: string, value: Json): Json => mergeValues(at(live, name), value, at(fields, `f:${name}`));
  return { ...live, ...Object.fromEntries(Object.entries(wanted).map(([name, value]) => [name, merge(name, value)])) };
}

/** The manifest's items come in its order, and the others keep their places among them. */
function mergeLists(live: readonly Json[], wanted: readonly Json[], fields: Fields): readonly Json[] {
  const element = Object.keys(fields).find((key) => key !== ".");
  if (element === undefined) return wanted;

  const keys = Object.keys(itemKeys(element));
  const sameAs = (item: Json) => (other: Json) =>
    keys.length === 0 ? sameJson(item, other) : keys.every((key) => keyOf(item, key) === keyOf(other, key));
  const pending = wanted.map((item) =>
    mergeValues(live.find(sameAs(item)), item, at(fields, findElement(fields, item) ?? "")),
  );

  const merged: Json[] = [];
  for (const item of live) {
    const nextShared = pending.findIndex((other) => live.some(sameAs(other)));
    if (!wanted.some(sameAs(item))) merged.push(item);
    else if (pending.findIndex(sameAs(item)) === nextShared) merged.push(...pending.splice(0, nextShared + 1));
  }
  return [...merged, ...pending];
}

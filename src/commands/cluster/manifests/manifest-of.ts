// Makes from a live object the manifest whose apply brings that state back.

import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../../../core/json/json.ts";
import { isOwn, listManagers } from "../../../kubernetes/field-managers.ts";
import { copiedPaths, runningStatePaths } from "../../../kubernetes/field-rules.ts";
import { findElement, itemKeys, pathKey, toFields, toPath } from "../../../kubernetes/field-sets.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import type { Fields } from "../../../kubernetes/owned-fields.ts";

const identityPaths = [
  toPath("apiVersion"),
  toPath("kind"),
  toPath("metadata", "name"),
  toPath("metadata", "namespace"),
];

/**
 * `live` needs its managedFields. The manifest has the fields that an apply treats as its own, and neither those of
 * others nor those that the server assigns. A Secret's values are the tags that it was read with, and can't be applied.
 */
export function manifestOf(live: JsonObject): JsonObject {
  const managers = listManagers(live);
  const own = managers.filter(isOwn).flatMap(({ paths }) => paths.flatMap((path) => [path, ...copiedPaths(path)]));
  const foreign = managers.filter((manager) => !isOwn(manager)).flatMap(({ paths }) => paths);

  // An apply leaves these as they are unless it sets them, so they are spelled out even where nobody owns them.
  const foreignKeys = new Set(foreign.map(pathKey));
  const runningState = runningStatePaths.filter((path) => !foreignKeys.has(pathKey(path)));
  const fields = toFields([...identityPaths, ...own, ...runningState]);
  return mapAt(pick(withPaused(normalizeObject(live)), fields, toFields(foreign)));
}

/** The server leaves out `paused: false`. */
function withPaused(object: JsonObject): JsonObject {
  const isDeployment = object.apiVersion === "apps/v1" && object.kind === "Deployment";
  return isDeployment ? { ...object, spec: { paused: false, ...mapAt(object, "spec") } } : object;
}

/** Returns undefined where nothing of the value is owned. */
function pick(value: Json, own: Fields, foreign: Fields): Json | undefined {
  // The value is atomic, or it was applied empty and others have filled it.
  if (Object.keys(own).length === 0 && Object.keys(foreign).every((element) => element === ".")) return value;
  if (Array.isArray(value)) return pickItems(listAt(value), own, foreign);
  if (!isJsonObject(value)) return undefined;

  const entries = Object.entries(value).flatMap(([name, child]) => {
    const below = at(own, `f:${name}`);
    const picked = below === undefined ? undefined : pick(child, mapAt(below), mapAt(foreign, `f:${name}`));
    return picked === undefined ? [] : [[name, picked]];
  });
  const isOwnedEmpty = Object.keys(value).length === 0 && Object.hasOwn(own, ".");
  return entries.length > 0 || isOwnedEmpty ? Object.fromEntries(entries) : undefined;
}

function pickItems(list: readonly Json[], own: Fields, foreign: Fields): Json | undefined {
  const items = list.flatMap((item) => {
    const element = findElement(own, item);
    if (element === undefined) return [];

    const picked = pick(item, mapAt(own, element), mapAt(foreign, element));
    return [isJsonObject(item) ? { ...itemKeys(element), ...mapAt(picked) } : item];
  });
  return items.length > 0 ? items : undefined;
}

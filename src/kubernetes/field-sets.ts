// Treats the fields of a managedFields entry as a list of paths, and follows such a path in an object.

import { sameJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";
import { tryJson } from "../core/json/read-json.ts";
import { type Fields, isMember } from "./owned-fields.ts";

/** The elements that lead to a field, such as `f:env` and `k:{"name":"MODE"}`. */
export type OwnedPath = readonly string[];

export const toPath = (...names: readonly string[]): OwnedPath => names.map((name) => `f:${name}`);

/** For sets and maps of paths. */
export const pathKey = (path: OwnedPath): string => JSON.stringify(path);

export const startsWith = (path: OwnedPath, start: OwnedPath): boolean =>
  start.every((element, index) => path[index] === element);

/** The path's parents, outermost first, and then the path itself. */
export const withParents = (path: OwnedPath): readonly OwnedPath[] => path.map((_, last) => path.slice(0, last + 1));

export const isListItem = (path: OwnedPath): boolean => path.at(-1)?.startsWith("f:") === false;

export function listPaths(fields: Fields, parent: OwnedPath = []): readonly OwnedPath[] {
  const elements = Object.keys(fields).filter((element) => element !== ".");
  return elements.flatMap((element) => {
    const path = [...parent, element];
    const below = mapAt(fields, element);
    return [...(isMember(below) ? [path] : []), ...listPaths(below, path)];
  });
}

export function toFields(paths: readonly OwnedPath[]): Fields {
  const groups = Map.groupBy(paths, ([first = "."]) => first);
  if (groups.size === 1 && groups.has(".")) return {};

  const rest = (group: readonly OwnedPath[]): Fields => toFields(group.map((path) => path.slice(1)));
  return Object.fromEntries([...groups].map(([element, group]) => [element, rest(group)]));
}

/** The fields that identify a list item, such as its name. Empty for other elements. */
export const itemKeys = (element: string): JsonObject =>
  element.startsWith("k:") ? mapAt(tryJson(element.slice(2))) : {};

/** A manifest may leave out a port's protocol, which is one of its keys. */
export const keyOf = (item: Json, key: string): Json => at(item, key) ?? (key === "protocol" ? "TCP" : null);

function matchesElement(element: string): (item: Json) => boolean {
  if (element.startsWith("v:")) return (item) => sameJson(item, tryJson(element.slice(2)));

  const keys = Object.entries(itemKeys(element));
  return (item) => keys.length > 0 && keys.every(([key, value]) => keyOf(item, key) === value);
}

export function valueAtPath(object: Json | undefined, path: OwnedPath): Json | undefined {
  return path.reduce<Json | undefined>(
    (value, element) =>
      element.startsWith("f:") ? at(value, element.slice(2)) : listAt(value).find(matchesElement(element)),
    object,
  );
}

/** Removes each path with all that is below it. */
export function withoutPaths(object: JsonObject, paths: readonly OwnedPath[]): JsonObject {
  return mapAt(removeFields(object, toFields(paths)));
}

function removeFields(value: Json, fields: Fields): Json {
  const prune = (element: string | undefined, child: Json): readonly Json[] => {
    if (element === undefined || !Object.hasOwn(fields, element)) return [child];
    return isMember(mapAt(fields, element)) ? [] : [removeFields(child, mapAt(fields, element))];
  };

  if (Array.isArray(value)) return listAt(value).flatMap((item) => prune(findElement(fields, item), item));
  if (!isJsonObject(value)) return value;
  const entries = Object.entries(value).flatMap(([name, child]) => prune(`f:${name}`, child).map((v) => [name, v]));
  return Object.fromEntries(entries);
}

/** The element of a list's fields that stands for this item. */
export const findElement = (fields: Fields, item: Json): string | undefined =>
  Object.keys(fields).find((element) => matchesElement(element)(item));

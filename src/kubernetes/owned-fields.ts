// Reads and merges managedFields sets (FieldsV1), and prunes the fields that nobody owns any more.

import { canonicalJson } from "../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";
import { tryJson } from "../core/json/read-json.ts";

/**
 * FieldsV1: path elements such as `f:image`, `k:{"name":"app"}` and `v:"finalizer"`, each with what is owned below it; `.` is the
 * element itself. Source: sigs.k8s.io/structured-merge-diff/v6, fieldpath/serialize.go.
 */
export type Fields = JsonObject;

/** Whether the path is owned itself, not only something below it. */
export function owns(fields: Fields, path: readonly string[]): boolean {
  let here: Json = fields;
  for (const element of path) {
    if (!isJsonObject(here) || !Object.hasOwn(here, element)) return false;
    here = here[element] ?? {};
  }
  return isJsonObject(here) && isMember(here);
}

/** Returns the fields that either set owns. */
export function union(a: Fields, b: Fields): Fields {
  const both: Record<string, Json> = { ...a };
  for (const [element, below] of Object.entries(b)) {
    const other = mapAt(a, element);
    // An empty map stands for the element itself, which `.` says once something stands beside it.
    const joined = Object.hasOwn(a, element) ? { ...union(other, mapAt(b, element)) } : below;
    if (isJsonObject(joined) && Object.hasOwn(a, element) && Object.keys(joined).length > 0) {
      const itself = isMember(other) || isMember(mapAt(b, element));
      both[element] = itself ? { ".": {}, ...joined } : joined;
    } else both[element] = joined;
  }
  return both;
}

const isMember = (below: JsonObject): boolean => Object.keys(below).length === 0 || Object.hasOwn(below, ".");

/**
 * The object without the fields that were given up and that nobody else owns, as a server-side apply prunes them
 * (structured-merge-diff, merge/update.go). A list item or map key goes whole, with whatever nobody owns in it.
 */
export function withoutGivenUp(object: JsonObject, givenUp: Fields, owned: Fields): JsonObject {
  const left: Record<string, Json> = {};
  for (const [name, value] of Object.entries(object)) {
    const kept = prunedAt(`f:${name}`, value, { givenUp, owned });
    if (kept !== undefined) left[name] = kept;
  }
  return left;
}

/** The value with nothing but the owned fields. */
export function onlyOwned(value: Json, owned: Fields): Json {
  const elements = Object.keys(owned);
  // A map that was applied empty does not own what others put into it.
  if (elements.length === 0 && !isJsonObject(value)) return value;
  if (Array.isArray(value))
    return listAt(value).flatMap((item, index) => {
      const element = elements.find((one) => one !== "." && isElement(one, item, index));
      return element === undefined ? [] : [onlyOwned(item, mapAt(owned, element))];
    });
  // Selectors are atomic: their manager owns all of their labels without listing them.
  const isWhole = (name: string) => /selector$/i.test(name) && Object.keys(mapAt(owned, `f:${name}`)).length === 0;
  const kept = Object.entries(mapAt(value)).filter(([name]) => Object.hasOwn(owned, `f:${name}`));
  return Object.fromEntries(
    kept.map(([name, below]) => [name, isWhole(name) ? below : onlyOwned(below, mapAt(owned, `f:${name}`))]),
  );
}

function prunedList(list: readonly Json[], givenUp: Fields, owned: Fields): readonly Json[] {
  const elements = [...new Set([...Object.keys(givenUp), ...Object.keys(owned)])].filter((one) => one !== ".");
  const left: Json[] = [];
  for (const [index, item] of list.entries()) {
    const element = elements.find((one) => isElement(one, item, index));
    const kept = element === undefined ? item : prunedAt(element, item, { givenUp, owned });
    if (kept !== undefined) left.push(kept);
  }
  return left;
}

function prunedAt(
  element: string,
  value: Json,
  { givenUp, owned }: { readonly givenUp: Fields; readonly owned: Fields },
): Json | undefined {
  if (!Object.hasOwn(givenUp, element)) return value;
  const below = mapAt(givenUp, element);
  // A field is there for what is owned below it; a list item has an owner of its own.
  const isItself = element.startsWith("f:") || isMember(below);
  if (!Object.hasOwn(owned, element) && isItself) return undefined;
  const others = mapAt(owned, element);
  if (Object.keys(below).length === 0) return value;
  if (Array.isArray(value)) return prunedList(listAt(value), below, others);
  return isJsonObject(value) ? withoutGivenUp(value, below, others) : value;
}

function isElement(element: string, item: Json, index: number): boolean {
  const rest = element.slice(2);
  if (element.startsWith("i:")) return rest === String(index);
  const meant = tryJson(rest);
  if (meant === undefined) return false;
  if (element.startsWith("v:")) return canonicalJson(meant) === canonicalJson(item);
  if (!element.startsWith("k:") || !isJsonObject(meant) || !isJsonObject(item)) return false;
  return Object.entries(meant).every(([key, value]) => canonicalJson(item[key] ?? null) === canonicalJson(value));
}

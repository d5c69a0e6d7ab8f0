// Reads managedFields sets (FieldsV1), and keeps of an object only the fields that somebody owns.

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
  let node: Json = fields;
  for (const element of path) {
    if (!isJsonObject(node) || !Object.hasOwn(node, element)) return false;
    node = node[element] ?? {};
  }
  return isJsonObject(node) && isMember(node);
}

export const isMember = (below: JsonObject): boolean => Object.keys(below).length === 0 || Object.hasOwn(below, ".");

/** The value with nothing but the owned fields. */
export function onlyOwned(value: Json, owned: Fields): Json {
  const elements = Object.keys(owned);
  // A map that was applied empty does not own what others put into it.
  if (elements.length === 0 && !isJsonObject(value)) return value;
  if (Array.isArray(value))
    return listAt(value).flatMap((item, index) => {
      const element = elements.find((key) => key !== "." && isElement(key, item, index));
      return element === undefined ? [] : [onlyOwned(item, mapAt(owned, element))];
    });
  // Selectors are atomic: their manager owns all of their labels without listing them.
  const isWhole = (name: string) => /selector$/i.test(name) && Object.keys(mapAt(owned, `f:${name}`)).length === 0;
  const kept = Object.entries(mapAt(value)).filter(([name]) => Object.hasOwn(owned, `f:${name}`));
  return Object.fromEntries(
    kept.map(([name, below]) => [name, isWhole(name) ? below : onlyOwned(below, mapAt(owned, `f:${name}`))]),
  );
}

export function isElement(element: string, item: Json, index: number): boolean {
  const rest = element.slice(2);
  if (element.startsWith("i:")) return rest === String(index);
  const parsed = tryJson(rest);
  if (parsed === undefined) return false;
  if (element.startsWith("v:")) return canonicalJson(parsed) === canonicalJson(item);
  if (!element.startsWith("k:") || !isJsonObject(parsed) || !isJsonObject(item)) return false;
  return Object.entries(parsed).every(([key, value]) => canonicalJson(item[key] ?? null) === canonicalJson(value));
}

// Tells which fields of an object a write changed, from hashes of the earlier fields or from managedFields.
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";

/** Pairs of a path's hash and its value's hash (for a map, its number of fields). A field takes eight bytes. No value is kept. */
export type FieldHashes = Int32Array;

export interface ChangedField {
  /** The path as managedFields write it: `f:containers`, `k:{"name":"app"}`. */
  readonly path: readonly string[];
  /** `set`: the writer owns the field. `list`: the writer may share it. `removed`: a field below it is gone and has no owner. */
  readonly how: "set" | "list" | "removed";
}

const listsByName: ReadonlySet<string> = new Set(["containers", "initContainers", "env", "volumes"]);

/** FNV-1a. */
function fnv1a(start: number, text: string): number {
  let hash = start;
  for (let index = 0; index < text.length; index += 1) hash = Math.imul(hash ^ text.charCodeAt(index), 16_777_619);
  return Math.imul(hash ^ 0xffff, 16_777_619);
}

/** Returns null for a value that is compared as a whole. */
function childEntries(name: string, value: Json): readonly (readonly [string, Json])[] | null {
  if (isJsonObject(value)) return Object.entries(value);
  return Array.isArray(value) && listsByName.has(name)
    ? listAt(value).map((item) => [textAt(item, "name"), item])
    : null;
}

const valueHash = (value: Json): number => fnv1a(1, typeof value === "string" ? value : JSON.stringify(value));

export function hashFields(object: JsonObject): FieldHashes {
  const pairs: number[] = [];
  const visit = (pathHash: number, name: string, value: Json): void => {
    const children = childEntries(name, value);
    pairs.push(pathHash, children?.length ?? valueHash(value));
    for (const [key, child] of children ?? []) visit(fnv1a(pathHash, key), key, child);
  };
  visit(1, "", object);
  return Int32Array.from(pairs);
}

export function changedFields(before: FieldHashes, object: JsonObject): readonly ChangedField[] {
  const hashes = new Map<number, number | undefined>();
  for (const [index, pathHash] of before.entries()) if (index % 2 === 0) hashes.set(pathHash, before[index + 1]);
  const changed: ChangedField[] = [];
  const visit = (pathHash: number, name: string, value: Json, path: readonly string[]): void => {
    const children = childEntries(name, value);
    // A new list item is one change. For a new map, its keys are more informative.
    if (children === null || (!hashes.has(pathHash) && (children.length === 0 || path.at(-1)?.startsWith("k:")))) {
      if (hashes.get(pathHash) !== valueHash(value)) changed.push({ path, how: Array.isArray(value) ? "list" : "set" });
      return;
    }
    const kept = children.filter(([key]) => hashes.has(fnv1a(pathHash, key))).length;
    if (kept < (hashes.get(pathHash) ?? 0)) changed.push({ path, how: "removed" });
    for (const [key, child] of children) {
      const element = Array.isArray(value) ? `k:${JSON.stringify({ name: key })}` : `f:${key}`;
      visit(fnv1a(pathHash, key), key, child, [...path, element]);
    }
  };
  visit(1, "", object, []);
  return changed;
}

/** Lists the paths in a manager's `fieldsV1`. A path ends at a list whose keys are not names, because those keys are values. */
export function ownedPaths(fields: JsonObject, path: readonly string[] = []): readonly (readonly string[])[] {
  const elements = Object.keys(fields).filter((key) => key !== ".");
  const isNamed = (key: string): boolean => key.startsWith("f:") || key.startsWith('k:{"name":');
  if (elements.length === 0 || !elements.every(isNamed)) return path.length === 0 ? [] : [path];
  return elements.flatMap((element) => ownedPaths(mapAt(fields, element), [...path, element]));
}

/** How many fields all managers own. It falls when a field is removed, which leaves no other trace in metadata. */
export function countOwned(object: JsonObject): number {
  const count = (fields: Json | undefined): number =>
    Object.values(mapAt(fields)).reduce<number>((sum, below) => sum + 1 + count(below), 0);
  return listAt(object, "metadata", "managedFields").reduce<number>(
    (sum, entry) => sum + count(mapAt(entry).fieldsV1),
    0,
  );
}

/** Formats a path like `spec.template.spec.containers[app].image`. */
export function formatPath(path: readonly string[]): string {
  const parts = path.map((element) => {
    const name = element.slice(2);
    if (element.startsWith("k:")) return `[${textAt(tryJson(name), "name")}]`;
    return /^[\w-]+$/.test(name) ? `.${name}` : `[${name}]`;
  });
  return parts.join("").replace(/^\./, "");
}

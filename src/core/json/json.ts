// JSON types, and helpers that read a value at a path safely.

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [key: string]: Json;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * The value at a path of keys and indexes, or undefined where the path leaves the value. Only own properties are
 * followed, so `constructor` or `__proto__` in a path never reach a prototype.
 */
export function at(value: Json | undefined, ...path: readonly (string | number)[]): Json | undefined {
  let current: Json | undefined = value;
  for (const step of path) {
    if (Array.isArray(current) && typeof step === "number") current = (current as readonly Json[])[step];
    else if (isJsonObject(current) && Object.hasOwn(current, step)) current = current[step];
    else return undefined;
  }
  return current;
}

/** The text at a path, or "" when there is none. */
export function textAt(value: Json | undefined, ...path: readonly (string | number)[]): string {
  const found = at(value, ...path);
  return typeof found === "string" ? found : "";
}

/** The number at a path, or the fallback when there is none. */
export function numberAt(value: Json | undefined, fallback: number, ...path: readonly (string | number)[]): number {
  const found = at(value, ...path);
  return typeof found === "number" ? found : fallback;
}

/** The list at a path, or an empty one. */
export function listAt(value: Json | undefined, ...path: readonly (string | number)[]): readonly Json[] {
  const found = at(value, ...path);
  return Array.isArray(found) ? (found as readonly Json[]) : [];
}

/** The map at a path, or an empty one. */
export function mapAt(value: Json | undefined, ...path: readonly (string | number)[]): JsonObject {
  const found = at(value, ...path);
  return isJsonObject(found) ? found : {};
}

/** Returns the same object if no value changes, because copying a large one costs more than walking it. */
export function mapValues(map: JsonObject, change: (value: Json, key: string) => Json): JsonObject {
  const keys = Object.keys(map);
  const values = keys.map((key) => (map[key] === undefined ? undefined : change(map[key], key)));
  if (keys.every((key, index) => values[index] === map[key])) return map;
  return Object.fromEntries(keys.map((key, index) => [key, values[index]])) as JsonObject;
}

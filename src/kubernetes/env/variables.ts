// Reads, compares and updates the list of a container's variables.

import { canonicalJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";

/** The items of `env`, in order. A name may occur more than once, and then the last one counts. */
export type Env = readonly Json[];

export const variableName = (variable: Json | undefined): string => textAt(variable, "name");
export const listEnv = (container: Json | undefined): Env => listAt(container, "env");
export const withName = (env: Env, name: string): Env => env.filter((variable) => variableName(variable) === name);

/** The server stores no empty value. */
export const textVariable = (name: string, value: string): Json => (value === "" ? { name } : { name, value });

/** Returns null if the value comes from elsewhere. */
export function variableText(variable: Json | undefined): string | null {
  return (at(variable, "valueFrom") ?? null) === null ? String(at(variable, "value") ?? "") : null;
}

/** What the server adds or drops makes no difference. */
function withoutDefaults(value: Json): Json {
  if (!isJsonObject(value)) return value;
  const isDefault = (key: string, field: Json): boolean =>
    field === null || field === "" || (key === "apiVersion" && field === "v1") || (key === "divisor" && field === "0");
  const kept = Object.entries(value).filter(([key, field]) => !isDefault(key, field));
  return Object.fromEntries(kept.map(([key, field]) => [key, withoutDefaults(field)]));
}

export const isSameEnv = (a: Env, b: Env): boolean =>
  canonicalJson(a.map(withoutDefaults)) === canonicalJson(b.map(withoutDefaults));

/** Names where a `valueFrom` points to: "Secret db, key password". */
export function formatValueFrom(variable: Json | undefined): string {
  const from = at(variable, "valueFrom");
  for (const [field, kind] of [
    ["secretKeyRef", "Secret"],
    ["configMapKeyRef", "ConfigMap"],
  ] as const)
    if (at(from, field)) return `${kind} ${textAt(from, field, "name")}, key ${textAt(from, field, "key")}`;
  const field = textAt(from, "fieldRef", "fieldPath") || textAt(from, "resourceFieldRef", "resource");
  return field === "" ? "a file" : `the pod's ${field}`;
}

/**
 * As kubectl's `updateEnv` (pkg/cmd/set/helper.go): a variable replaces all of its name, in the place of the first.
 * New ones go to the end.
 */
export function updateEnv(env: Env, set: Env, removed: readonly string[]): Env {
  const covered = new Set(removed);
  return [...env, ...set].flatMap((variable) => {
    const name = variableName(variable);
    if (covered.has(name)) return [];
    const [newer] = withName(set, name);
    if (newer !== undefined) covered.add(name);
    return [newer ?? variable];
  });
}

/** Gives these names what they have in `earlier`. Each goes back to its place, since `$(NAME)` sees only earlier variables. */
export function restoreEnv(env: Env, earlier: Env, names: readonly string[]): Env {
  const isInPlace = (name: string) => withName(env, name).length === 1 && withName(earlier, name).length === 1;
  const moved = names.filter((name) => !isInPlace(name));
  const inPlace = earlier.filter((variable) => names.includes(variableName(variable)));
  const restored = [...updateEnv(env, inPlace, moved)];
  let next = 0;
  for (const variable of earlier) {
    const name = variableName(variable);
    if (moved.includes(name)) restored.splice(next, 0, variable);
    const index = restored.findIndex((other, position) => position >= next && variableName(other) === name);
    if (index !== -1) next = index + 1;
  }
  return restored;
}

// Walks raw configuration along its schema to rename old keys, run custom checks and drop defaults.

import { check, oldName, type Problem, type Schema } from "../core/config/settings.ts";
import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json } from "../core/json/json.ts";
import { listKeys, prefixProblemPaths } from "./checks.ts";
import type { Path } from "./problem.ts";

/**
 * Applies `change` to each child of a value, with the child's schema. Children of free-form maps have no schema and
 * stay unchanged.
 */
function mapChildren(
  schema: Schema,
  written: Json,
  change: (inner: Schema, part: Json, step: string | number) => Json,
): Json {
  const { properties = {}, items, additionalProperties } = schema;
  if (Array.isArray(written) && items !== undefined)
    return written.map((value: Json, index) => change(items, value, index));
  if (!isJsonObject(written)) return written;
  const freeKeySchema = typeof additionalProperties === "object" ? additionalProperties : undefined;
  const entries = Object.entries(written).map(([key, part]) => {
    const inner = Object.hasOwn(properties, key) ? properties[key] : freeKeySchema;
    return [key, inner === undefined ? part : change(inner, part, key)] as const;
  });
  return Object.fromEntries(entries);
}

type Inspector = (schema: Schema, written: Json) => readonly Problem[];

function collectProblems(schema: Schema, written: Json, inspect: Inspector): readonly Problem[] {
  const problems = [...inspect(schema, written)];
  mapChildren(schema, written, (inner, part, step) => {
    problems.push(...prefixProblemPaths([step], collectProblems(inner, part, inspect)));
    return part;
  });
  return problems;
}

/** Runs the custom checks on a value that passed the schema. */
export function findProblems(schema: Schema, written: Json, path: Path = []): readonly Problem[] {
  return prefixProblemPaths(
    path,
    collectProblems(schema, written, (part, value) => part[check]?.(value) ?? []),
  );
}

export function duplicateKeyProblems(schema: Schema, written: Json): readonly Problem[] {
  return collectProblems(schema, written, ({ properties = {} }, value) =>
    Object.entries(properties).flatMap(([key, { [oldName]: old }]) => {
      if (old === undefined || !isJsonObject(value) || listKeys(value, [key, old]).length < 2) return [];
      return [
        {
          path: [old],
          message: `“${old}” is the old name of “${key}”, and both are written; remove “${old}”.`,
          actual: old,
        },
      ];
    }),
  );
}

export function withNewNames(schema: Schema, written: Json): Json {
  return renameKeys(schema, written, (key, old) => [old, key]);
}

/**
 * Uses the key names of the first release. A policy's digest is computed from these, so renaming a key does not change
 * it.
 */
export function withOldNames(schema: Schema, written: Json): Json {
  return renameKeys(schema, written, (key, old) => [key, old]);
}

type RenameDirection = (key: string, old: string) => readonly [from: string, to: string];

function renameKeys(schema: Schema, written: Json, direction: RenameDirection): Json {
  // The children are renamed first, because their schemas are looked up by their current keys.
  const inner = mapChildren(schema, written, (part, value) => renameKeys(part, value, direction));
  const names = new Map(
    Object.entries(schema.properties ?? {}).flatMap(([key, { [oldName]: old }]) =>
      old === undefined ? [] : [direction(key, old)],
    ),
  );
  if (names.size === 0 || !isJsonObject(inner)) return inner;
  return Object.fromEntries(Object.entries(inner).map(([key, part]) => [names.get(key) ?? key, part]));
}

/** Translates a path to the key names that the file uses. */
export function toWrittenPath(schema: Schema, written: Json | undefined, [step, ...rest]: Path): Path {
  if (step === undefined) return [];
  const inner = typeof step === "number" ? schema.items : schema.properties?.[step];
  const old = inner?.[oldName];
  const key = old !== undefined && at(written, step) === undefined ? old : step;
  return [key, ...toWrittenPath(inner ?? {}, at(written, key), rest)];
}

/** Normalizes a value: drops explicit defaults, and turns a single name into a list. */
export function normalizeSettings(schema: Schema, written: Json): Json {
  const { properties = {}, type } = schema;
  if (typeof written === "string" && type?.includes("array") === true) return [written];
  const inner = mapChildren(schema, written, normalizeSettings);
  if (!isJsonObject(inner)) return inner;
  const explicit = Object.entries(inner).filter(([key, part]) => {
    const defaultValue = properties[key]?.default;
    return (
      defaultValue === undefined ||
      canonicalJson(part) !== canonicalJson(normalizeSettings(properties[key] ?? {}, defaultValue))
    );
  });
  return Object.fromEntries(explicit);
}

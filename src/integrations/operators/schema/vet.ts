// Restricts an operator's untrusted schema to known keywords, local references, RE2 patterns and a bounded size.

import { at, isJsonObject, type Json, type JsonObject } from "../../../core/json/json.ts";
import type { PatternBudget } from "./patterns.ts";

export type Path = readonly (string | number)[];

export interface Fault {
  readonly path: Path;
  readonly message: string;
}

const dialect = "https://json-schema.org/draft/2020-12/schema";
const limits = { bytes: 65_536, parts: 1_000, depth: 20 };

const singleSchemaKeywords =
  "additionalProperties unevaluatedProperties propertyNames items unevaluatedItems contains not if then else contentSchema".split(
    " ",
  );
const multiSchemaKeywords =
  "properties patternProperties dependentSchemas $defs definitions allOf anyOf oneOf prefixItems".split(" ");
const plainKeywords = [
  "$schema $id $ref $comment type nullable enum const required dependentRequired pattern format",
  "multipleOf maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength maxItems minItems uniqueItems",
  "maxContains minContains maxProperties minProperties contentEncoding contentMediaType",
  "title description default deprecated readOnly writeOnly examples example",
].flatMap((line) => line.split(" "));
const knownKeywords = new Set([...singleSchemaKeywords, ...multiSchemaKeywords, ...plainKeywords]);

export function vet(schema: JsonObject, budget: PatternBudget): readonly Fault[] {
  if (isTooLarge(schema)) return [{ path: [], message: "is larger than 64 kB" }];
  const parts = [...subschemas(schema, [])];
  if (parts.length > limits.parts) return [{ path: [], message: `has more than ${limits.parts} subschemas` }];
  return parts.flatMap(({ part, path }) =>
    path.length > limits.depth
      ? [{ path, message: "is nested too deeply" }]
      : Object.entries(part).flatMap(([key, value]) => {
          const message =
            checkKeyword({ schema, part, isRoot: path.length === 0 }, key, value) ??
            budget.check(patternsAt(key, value));
          return message === null ? [] : [{ path: [...path, key], message }];
        }),
  );
}

function* subschemas(part: Json, path: Path): Iterable<{ readonly part: JsonObject; readonly path: Path }> {
  if (!isJsonObject(part)) return;
  yield { part, path };
  if (path.length > limits.depth) return;
  for (const [key, value] of Object.entries(part)) {
    if (singleSchemaKeywords.includes(key)) yield* subschemas(value, [...path, key]);
    if (!multiSchemaKeywords.includes(key) || typeof value !== "object" || value === null) continue;
    for (const [name, child] of Object.entries(value))
      yield* subschemas(child, [...path, key, Array.isArray(value) ? Number(name) : name]);
  }
}

interface KeywordContext {
  readonly schema: JsonObject;
  readonly part: JsonObject;
  readonly isRoot: boolean;
}

function checkKeyword({ schema, part, isRoot }: KeywordContext, key: string, value: Json): string | null {
  // A mistyped keyword would check nothing, in silence.
  if (!knownKeywords.has(key))
    return key.startsWith("x-") ? null : "is not a supported keyword; begin your own with x-";
  if (key === "$schema" && value !== dialect && value !== `${dialect}#`) return `must be ${dialect}`;
  if (key === "$id" && !isRoot) return "is only supported at the top of the schema";
  if (key === "$ref" && resolveSchemaRef(schema, value) === undefined)
    return "must point to a part of this schema, such as #/$defs/name";
  if (key === "nullable" && (typeof value !== "boolean" || part.type === undefined))
    return "must be true or false, and needs a type beside it";
  return null;
}

function patternsAt(key: string, value: Json): readonly string[] {
  if (key === "pattern") return typeof value === "string" ? [value] : [];
  return key === "patternProperties" && isJsonObject(value) ? Object.keys(value) : [];
}

/** Returns none for a schema that `vet` refuses for its size. */
export function collectPatterns(schema: JsonObject): readonly string[] {
  if (isTooLarge(schema)) return [];
  const entries = [...subschemas(schema, [])].flatMap(({ part }) => Object.entries(part));
  return entries.flatMap(([key, value]) => patternsAt(key, value));
}

const isTooLarge = (schema: JsonObject): boolean => Buffer.byteLength(JSON.stringify(schema)) > limits.bytes;

export function resolveSchemaRef(schema: JsonObject, ref: Json | undefined): Json | undefined {
  if (typeof ref !== "string" || !/^#(\/|$)/.test(ref)) return undefined;
  return ref
    .split("/")
    .slice(1)
    .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"))
    .reduce<Json | undefined>((node, step) => at(node, Array.isArray(node) ? Number(step) : step), schema);
}

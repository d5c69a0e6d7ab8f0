// Generates the smallest valid document for each key and value type of a JSON Schema.
import * as fc from "fast-check";
import type { Schema } from "../../src/core/config/settings.ts";
import type { Json, JsonObject } from "../../src/core/json/json.ts";

/** How deep a part may stand in itself. */
const maxNesting = 2;
const textsOfPattern = 6;

export interface Sample {
  /** The key that it shows, for whoever reads a failure. */
  readonly at: string;
  readonly value: Json;
}

/** The first of them is the smallest. Seeded: the same schema gives the same documents. */
export async function documentsOf(schema: Schema): Promise<readonly Sample[]> {
  await sampleTexts(schema);
  return samplesOf(schema, { at: "", root: schema, seen: [] });
}

interface Where {
  readonly at: string;
  readonly root: Schema;
  readonly seen: readonly string[];
}

function samplesOf(schema: Schema, where: Where): readonly Sample[] {
  const { at } = where;
  if (schema.$ref !== undefined) return referred(schema.$ref, where);
  if (schema.enum !== undefined)
    return schema.enum.map((value) => ({ at: `${at}=${String(value)}`, value: value as Json }));
  const types = [schema.type ?? "object"].flat();
  return types.flatMap((type) => ofType(String(type), schema, where));
}

function referred(reference: string, where: Where): readonly Sample[] {
  if (where.seen.filter((one) => one === reference).length >= maxNesting) return [];
  const part = where.root.$defs?.[reference.replace("#/$defs/", "")];
  if (part === undefined) throw new Error(`there is no ${reference}`);
  return samplesOf(part, { ...where, seen: [...where.seen, reference] });
}

function ofType(type: string, schema: Schema, where: Where): readonly Sample[] {
  const as = (values: readonly Json[]) => values.map((value) => ({ at: where.at, value }));
  switch (type) {
    case "null":
      return as([null]);
    case "boolean":
      return as([true, false]);
    case "integer":
    case "number":
      return as([schema.minimum ?? 1, schema.maximum ?? 1_000_000]);
    case "string":
      // Where a text may also be an object, the schema's other half says which texts there are.
      return schema.else?.enum === undefined ? as(textsOf(schema)) : as(schema.else.enum as readonly Json[]);
    case "array":
      return listsOf(schema, where);
    case "object":
      return objectsOf(schema, where);
    default:
      throw new Error(`no samples of ${type} at ${where.at}`);
  }
}

function textsOf(schema: Schema): readonly string[] {
  const given = [schema.default, ...(schema.examples ?? [])].filter((one) => typeof one === "string");
  const { pattern, minLength = 0, maxLength = 200 } = schema;
  if (pattern === undefined) return [...given, "x".repeat(Math.max(1, minLength)), "x".repeat(maxLength)];
  return [
    ...given,
    ...(found.get(pattern) ?? []).filter((text) => text.length >= minLength && text.length <= maxLength),
  ];
}

/** Many keys share a pattern, and finding texts for one takes a while. */
const found = new Map<string, readonly string[]>();

async function sampleTexts(part: unknown): Promise<void> {
  if (typeof part !== "object" || part === null) return;
  const { pattern } = part as Schema;
  if (typeof pattern === "string" && !found.has(pattern))
    found.set(
      pattern,
      await fc.sample(fc.stringMatching(new RegExp(pattern, "u")), { seed: 1, numRuns: textsOfPattern }),
    );
  for (const inner of Object.values(part)) await sampleTexts(inner);
}

function listsOf({ items = {}, minItems = 0 }: Schema, where: Where): readonly Sample[] {
  const each = samplesOf(items, { ...where, at: `${where.at}[]` });
  return each.map(({ at, value }) => ({ at, value: Array.from({ length: Math.max(1, minItems) }, () => value) }));
}

function objectsOf(schema: Schema, where: Where): readonly Sample[] {
  const { properties = {}, required = [], additionalProperties, minProperties = 0 } = schema;
  const under = (key: string): Where => ({ ...where, at: where.at === "" ? key : `${where.at}.${key}` });
  const min: JsonObject = Object.fromEntries(
    required.flatMap((key) => {
      const [smallest] = samplesOf(properties[key] ?? {}, under(key));
      return smallest === undefined ? [] : [[key, smallest.value]];
    }),
  );
  const free = typeof additionalProperties === "object" ? { name: additionalProperties } : {};
  // A map that needs several entries gets the same value under further names.
  const further = "name" in free ? Array.from({ length: minProperties }, (_, index) => `name${index}`).slice(1) : [];
  const entries = (key: string, value: Json) => Object.fromEntries([key, ...further].map((one) => [one, value]));
  const more = Object.entries({ ...properties, ...free }).flatMap(([key, part]) =>
    samplesOf(part, under(key)).map(({ at, value }) => ({ at, value: { ...min, ...entries(key, value) } })),
  );
  return minProperties > 0 ? more : [{ at: where.at, value: min }, ...more];
}

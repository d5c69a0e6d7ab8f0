// Moves repeated parts of a JSON Schema into `$defs`, so that its validator compiles much faster.
import type { Schema } from "../core/config/settings.ts";

/** Parts shorter than this, in characters of JSON, compile just as fast inline. */
const minSharedLength = 60;

/** Drops descriptions, which makes many parts identical. Anything that errors show, such as examples, stays. */
export function deduplicateSchema(schema: Schema): Schema {
  const counts = new Map<string, number>();
  const countParts = (part: Schema): Schema => {
    const bare = mapSubschemas(part, countParts);
    const text = JSON.stringify(bare);
    counts.set(text, (counts.get(text) ?? 0) + 1);
    return bare;
  };
  const strippedSchema = countParts(schema);
  const names = new Map<string, string>();
  const shared: Record<string, Schema> = {};
  const shareRepeats = (part: Schema): Schema => {
    const text = JSON.stringify(part);
    if (text.length < minSharedLength || (counts.get(text) ?? 0) < 2) return mapSubschemas(part, shareRepeats);
    const name = names.get(text) ?? `shared-${names.size}`;
    if (!names.has(text)) {
      names.set(text, name);
      shared[name] = mapSubschemas(part, shareRepeats);
    }
    return { $ref: `#/$defs/${name}` };
  };
  const result = mapSubschemas(strippedSchema, shareRepeats);
  return { ...result, $defs: { ...result.$defs, ...shared } };
}

/** Returns the schema without its description, with `change` applied to each subschema. */
function mapSubschemas({ description: _, ...schema }: Schema, change: (part: Schema) => Schema): Schema {
  const { properties, items, additionalProperties, if: condition, else: otherwise, $defs } = schema;
  return {
    ...schema,
    ...(properties === undefined ? {} : { properties: mapEntries(properties, change) }),
    ...(items === undefined ? {} : { items: change(items) }),
    ...(typeof additionalProperties === "object" ? { additionalProperties: change(additionalProperties) } : {}),
    ...(condition === undefined ? {} : { if: change(condition) }),
    ...(otherwise === undefined ? {} : { else: change(otherwise) }),
    ...($defs === undefined ? {} : { $defs: mapEntries($defs, change) }),
  };
}

function mapEntries(parts: Readonly<Record<string, Schema>>, change: (part: Schema) => Schema): Record<string, Schema> {
  return Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, change(part)]));
}

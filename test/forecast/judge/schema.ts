// Reads the fields of each kind from the API server's own OpenAPI documents.
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { Api } from "./api.ts";
import { kinds } from "./objects.ts";

export interface Field {
  /** `object`, `array`, `map`, `string`, `integer` or `boolean`, or a type of Kubernetes such as `Quantity`. */
  readonly type: string;
  readonly properties: ReadonlyMap<string, Field>;
  readonly required: readonly string[];
  /** Of an array or a map. */
  readonly item?: Field;
  /** The values that its enum or its description names. */
  readonly choices: readonly string[];
  readonly description: string;
  /** How many values can be set in it. */
  readonly leaves: number;
}

export type Schemas = ReadonlyMap<string, Field>;

export async function readSchemas(api: Api): Promise<Schemas> {
  const schemas = new Map<string, Field>();
  for (const [root, entries] of Map.groupBy(Object.entries(kinds), ([, [root]]) => root)) {
    const all = mapAt(await api.send("GET", `/openapi/v3/${root}`), "components", "schemas");
    for (const [kind] of entries) {
      const name = Object.keys(all).find((one) => one.endsWith(`.${kind}`));
      schemas.set(kind, toField(mapAt(all, name ?? ""), all));
    }
  }
  return schemas;
}

export function fieldAt(root: Field | undefined, path: readonly (string | number)[]): Field | undefined {
  return path.reduce((outer, step) => outer?.item ?? outer?.properties.get(String(step)), root);
}

function toField(schema: JsonObject, all: JsonObject): Field {
  const reference = (textAt(schema, "$ref") || textAt(schema, "allOf", 0, "$ref")).split("/").at(-1) ?? "";
  if (reference !== "") {
    const field = { ...toField(mapAt(all, reference), all), description: "" };
    const isStructured = field.properties.size > 0;
    return isStructured ? field : { ...field, type: reference.split(".").at(-1) ?? "" };
  }

  // The server ignores a status in the write of an object.
  const entries = Object.keys(mapAt(schema, "properties")).filter((name) => name !== "status");
  const properties = new Map(entries.map((name) => [name, toField(mapAt(schema, "properties", name), all)]));
  const field = {
    type: textAt(schema, "type"),
    properties,
    required: listAt(schema, "required").map(String),
    choices: readChoices(schema),
    description: textAt(schema, "description"),
    leaves: [...properties.values()].reduce((sum, { leaves }) => sum + leaves, 0) || 1,
  };

  const inner = at(schema, "items") ?? at(schema, "additionalProperties");
  if (inner === undefined) return field;

  const item = toField(mapAt(inner), all);
  return { ...field, type: field.type === "array" ? "array" : "map", item, leaves: item.leaves };
}

function readChoices(schema: JsonObject): readonly string[] {
  const listed = listAt(schema, "enum").map(String);
  const quoted = textAt(schema, "description").match(/(?<=["'`])[A-Z][A-Za-z]+(?=["'`])/g) ?? [];
  return listed.length > 0 ? listed : [...new Set(quoted)];
}

// The JSON Schema that is shipped for editors, generated from the one that the bot validates with.
import { casesSchema } from "../../src/cli/policy-tests/schema.ts";
import { configSchemaWith } from "../../src/config/schema.ts";
import { oldName, type Schema, type Section } from "../../src/core/config/settings.ts";

/** The whole of countersign.schema.json. Files of cases and of runbooks name its `definitions`. */
export function editorSchema(sections: readonly Section[]): string {
  const { $defs, ...config } = configSchemaWith(sections);
  const { $schema: _, ...cases } = casesSchema;
  const definitions = { ...$defs, cases, runbook: { $ref: "#/properties/runbooks/items" } };
  // Draft 7 is the dialect that every editor reads, and no keyword used here differs in it.
  const schema = {
    ...forEditors(config),
    $schema: "http://json-schema.org/draft-07/schema#",
    definitions: eachForEditors(definitions),
  };
  return `${JSON.stringify(schema, null, 1)}\n`;
}

/** The bot renames old keys before it validates. An editor can't, so they become keys that it accepts and does not offer. */
function forEditors(schema: Schema): object {
  const { properties, items, additionalProperties, required = [], $ref } = schema;
  const renamed = Object.entries(properties ?? {}).flatMap(([key, part]) => {
    const old = part[oldName];
    return old === undefined ? [] : [{ key, old, part }];
  });
  const oldKeys = renamed.map(({ key, old, part }) => [
    old,
    { ...forEditors(part), description: `The old name of \`${key}\`.`, doNotSuggest: true },
  ]);
  const either = renamed.filter(({ key }) => required.includes(key));
  const always = required.filter((name) => !either.some(({ key }) => key === name));
  return {
    ...schema,
    $ref: $ref?.replace("/$defs/", "/definitions/"),
    properties: properties && { ...eachForEditors(properties), ...Object.fromEntries(oldKeys) },
    items: items && forEditors(items),
    additionalProperties:
      typeof additionalProperties === "object" ? forEditors(additionalProperties) : additionalProperties,
    required: always.length === 0 ? undefined : always,
    allOf:
      either.length === 0
        ? undefined
        : either.map(({ key, old }) => ({ if: { required: [old] }, else: { required: [key] } })),
  };
}

function eachForEditors(parts: Readonly<Record<string, Schema>>): object {
  return Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, forEditors(part)]));
}

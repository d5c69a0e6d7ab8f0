// Turns a resource's schema into form fields, and typed KEY=VALUE pairs into a spec.

import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import type { FormField } from "../../../core/ports/surface.ts";
import { type Refusal, refuse, refuseValue, withCorrection } from "../../../core/refusal.ts";
import { nearest } from "../../../core/text/nearest.ts";
import { typedLine } from "../../../core/text/one-line.ts";
import { textField } from "../params.ts";
import { displayValue } from "./faults.ts";
import { resolveSchemaRef } from "./vet.ts";

export interface Field {
  /** `a.b` for the field b of the map a. */
  readonly key: string;
  readonly isRequired: boolean;
  readonly schema: JsonObject;
}

const isPlainKey = (key: string): boolean => /^[A-Za-z][\w-]{0,63}$/.test(key);

/** Lists two levels of fields. Deeper values are written as JSON. */
export function listFields(root: JsonObject): readonly Field[] {
  const resolveRef = (part: Json | undefined) => ({
    ...mapAt(resolveSchemaRef(root, at(part, "$ref"))),
    ...mapAt(part),
  });
  const childFields = (part: JsonObject): readonly Field[] =>
    Object.entries(mapAt(part, "properties"))
      .filter(([key]) => isPlainKey(key))
      .map(([key, child]) => ({ key, isRequired: listAt(part, "required").includes(key), schema: resolveRef(child) }));
  return childFields(resolveRef(root)).flatMap((field) => {
    const inner = childFields(field.schema);
    if (inner.length === 0) return [field];
    return inner.map((child) => ({
      ...child,
      key: `${field.key}.${child.key}`,
      isRequired: field.isRequired && child.isRequired,
    }));
  });
}

const schemaTypes = (schema: JsonObject) => [schema.type ?? []].flat();

export function toFormField({ key, isRequired, schema }: Field, given: string | undefined): FormField {
  const types = schemaTypes(schema);
  const all = (types.includes("boolean") && types.length === 1 ? [true, false] : listAt(schema, "enum")).map(
    displayValue,
  );
  // Slack's menus hold 100 options of 75 characters.
  const choices =
    all.length <= 100 && all.every((option) => option !== "" && option === typedLine(option, 75)) ? all : [];
  const hints = [
    (textAt(schema, "description") || textAt(schema, "title")).replace(/\.$/, ""),
    types.includes("object") ? 'As JSON: {"key": "value"}' : types.includes("array") ? 'As JSON: ["a", "b"]' : "",
    schema.default === undefined ? "" : `Default: ${displayValue(schema.default)}`,
  ];
  return textField(`${key}=`, {
    label: key,
    hint: typedLine(hints.filter((hint) => hint !== "").join(". ") || types.join(" or ") || key, 300),
    kind: choices.length > 0 ? "choice" : "text",
    choices,
    optional: !isRequired,
    initial: given !== undefined && (choices.length === 0 || choices.includes(given)) ? given : "",
  });
}

/** Parses the text of a parameter that has `isPairs`. */
export function parsePairs(text: string, hint: string): ReadonlyMap<string, string> | Refusal {
  const pairs = new Map<string, string>();
  for (const [, key, , quoted, plain = ""] of text.matchAll(/([^\s=]+)=(?:(["'])(.*?)\2(?= |$)|(\S*))|\S+/gs)) {
    // The word is not repeated: it may be the second half of a password.
    if (key === undefined)
      return refuse(
        "bad-argument",
        `Word ${pairs.size + 1} of the values is not written as key=value.`,
        `Put a value with spaces in quotes. ${hint}`,
      );
    if (pairs.has(key)) return refuseValue(key, `The field “${key}” is given twice.`, hint);
    pairs.set(key, quoted ?? plain);
  }
  return pairs;
}

/** Returns `base` with the pairs applied. An empty value removes its field. The schema is checked afterwards. */
export function buildSpec(
  fields: readonly Field[],
  pairs: ReadonlyMap<string, string>,
  base: JsonObject,
): JsonObject | Refusal {
  let spec = base;
  for (const [key, text] of pairs) {
    const path = key.split(".");
    const parentField = fields.find((field) => field.key === path[0] && schemaTypes(field.schema).includes("object"));
    const schema =
      fields.find((field) => field.key === key)?.schema ??
      (parentField && mapAt(parentField.schema, "additionalProperties"));
    if (schema === undefined || path.length > 2 || !path.every(isPlainKey)) {
      const keys = fields.map((field) => field.key);
      const [near] = nearest(key, keys);
      return withCorrection(
        { guesses: near === undefined ? [] : [near], placeholder: "FIELD" },
        refuseValue(
          key,
          `The spec has no field “${key}”.`,
          near === undefined ? `Its fields: ${keys.slice(0, 30).join(", ")}.` : `Did you mean ${near}?`,
        ),
      );
    }
    spec = withValue(spec, path, text === "" ? undefined : parseValue(text, schema));
  }
  return spec;
}

/** A text stays a text wherever the schema takes one: 1.10 must not become 1.1. */
function parseValue(text: string, schema: JsonObject): Json {
  const choice = listAt(schema, "enum").find((option) => displayValue(option) === text);
  if (choice !== undefined) return choice;
  const types = schemaTypes(schema);
  if (types.length === 0 || types.includes("string")) return text;
  const value = tryJson(text, jsonLimits.usual, (_key, item) => {
    if (typeof item === "number" && Math.abs(item) > Number.MAX_SAFE_INTEGER)
      throw new RangeError("it would be rounded");
    return item;
  });
  // The schema refuses the text, and says what it must be.
  return value === undefined ? text : value;
}

function withValue(map: JsonObject, [key = "", ...rest]: readonly string[], value: Json | undefined): JsonObject {
  const inner = at(map, key);
  if (rest.length > 0) return { ...map, [key]: withValue(isJsonObject(inner) ? inner : {}, rest, value) };
  const { [key]: _old, ...others } = map;
  return value === undefined ? others : { ...map, [key]: value };
}

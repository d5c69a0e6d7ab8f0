// Parses the YAML or JSON body of a server-side apply.
import { type Document, isScalar, parseDocument, visit } from "yaml";
import { isObject, type Json, type JsonObject } from "./json.ts";
import { badRequest } from "./status.ts";

/** Throws 400 for what cannot be read and, when strict, for keys that stand twice. */
export function parseYaml(text: string, strict: boolean): JsonObject {
  const document = parseDocument(text, { uniqueKeys: false, schema: "core", version: "1.1" });
  const [first] = document.errors;
  if (first !== undefined) throw badRequest(`error decoding YAML: ${first.message}`);
  if (strict) refuseKeysTwice(document);
  const value = document.toJS() as Json;
  if (isObject(value)) return value;
  throw badRequest("error decoding YAML: json: cannot unmarshal into Go value of type map[string]interface {}");
}

/** The library's own check compares each key with all before it: 25 seconds for 20,000 keys. */
function refuseKeysTwice(document: Document): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const name of items.map(({ key }) => (isScalar(key) ? key.value : key))) {
        if (seen.has(name)) throw badRequest(`error strict decoding YAML: key "${name}" already set in map`);
        seen.add(name);
      }
    },
  });
}

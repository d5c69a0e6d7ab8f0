// Compares the calls of a client, and the answers of a fake, with an OpenAPI description of version 2 or 3.

import type { FakeSystemAnswer, FakeSystemCall } from "../../../demo/fakes/system/fake.ts";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";

export type Exchange = readonly [FakeSystemCall, FakeSystemAnswer];

/** Paths arrive decoded, so these parameters can hold slashes. */
const withSlashes = /\{(id|ref|branch|file_path)\}/g;

/** What the description does not have. A call must have every required field; an answer may leave fields out. */
export function differences(description: Json, exchanges: readonly Exchange[]): readonly string[] {
  const resolved = (node: Json | undefined): Json => {
    const reference = textAt(node, "$ref");
    return reference === "" ? (node ?? null) : resolved(at(description, ...reference.split("/").slice(1)));
  };
  const schemaOf = (node: Json | undefined) =>
    at(resolved(node), "content", "application/json", "schema") ?? at(resolved(node), "schema");

  function compare(given: Json | undefined, value: Json, place: string, isWhole: boolean): readonly string[] {
    const schema = resolved(given);
    const parts = listAt(schema, "allOf").map(resolved);
    const choices = [...listAt(schema, "oneOf"), ...listAt(schema, "anyOf")].map(resolved);
    const properties = Object.assign({}, ...[schema, ...parts].map((one) => mapAt(one, "properties")));
    if (choices.length > 0 && Object.keys(properties).length === 0)
      return choices.map((one) => compare(one, value, place, isWhole)).sort((a, b) => a.length - b.length)[0] ?? [];
    if (value === null) return at(schema, "nullable") === true ? [] : [`${place} is null`];
    // GitLab describes most lists by their item.
    if (Array.isArray(value))
      return value.flatMap((one) => compare(at(schema, "items") ?? schema, one, place, isWhole));
    const [type, allowed] = [textAt(schema, "type").replace("integer", "number"), listAt(schema, "enum")];
    if (type !== "" && type !== typeof value) return [`${place} is no ${type}`];
    if (!isJsonObject(value)) return allowed.length === 0 || allowed.includes(value) ? [] : [`${place} is ${value}`];
    const lacking = isWhole ? listAt(schema, "required").filter((key) => value[textAt(key)] === undefined) : [];
    return [
      ...lacking.map((key) => `${place}.${key} is missing`),
      ...Object.entries(value).flatMap(([key, one]) =>
        key in properties ? compare(properties[key], one, `${place}.${key}`, isWhole) : [`${place}.${key} is unknown`],
      ),
    ];
  }

  const paths = Object.keys(mapAt(description, "paths"))
    .filter((path) => !/[*(]/.test(path))
    .map((path) => {
      const pattern = new RegExp(`^${path.replaceAll(withSlashes, ".+").replaceAll(/\{[^}]+\}/g, "[^/]+")}$`);
      return { path, pattern, fixed: path.replaceAll(/\{[^}]+\}/g, "").length };
    });
  paths.sort((a, b) => b.fixed - a.fixed);

  const found = exchanges.flatMap(([call, answer]) => {
    const method = call.method.toLowerCase();
    const called = call.path.replace(/archive\.zip$/, "archive");
    const { path } = paths.find((one) => one.pattern.test(called) && at(description, "paths", one.path, method)) ?? {};
    if (path === undefined) return [`${call.method} ${call.path.replace(/\w{40}/, "ID")} is unknown`];
    const operation = at(description, "paths", path, method);
    const parameters = listAt(operation, "parameters").map(resolved);
    const body = schemaOf(at(operation, "requestBody") ?? parameters.find((one) => at(one, "in") === "body"));
    const response = at(operation, "responses", String(answer.status));
    const query = [...call.query].flatMap(([name, value]) => {
      const parameter = parameters.find((one) => at(one, "name") === name);
      const allowed = listAt(at(parameter, "schema") ?? parameter, "enum");
      return parameter && (allowed.length === 0 || allowed.includes(value)) ? [] : [`query ${name} is unknown`];
    });
    const shape = answer.status < 300 && answer.body !== undefined ? schemaOf(response) : null;
    return [
      ...query,
      ...(call.body === undefined ? [] : compare(body, call.body as Json, "call", true)),
      ...(response === undefined && answer.status !== 404 ? [`status ${answer.status} is unknown`] : []),
      ...(shape === undefined ? ["the answer is not described"] : []),
      ...(shape ? compare(shape, JSON.parse(JSON.stringify(answer.body)) as Json, "answer", false) : []),
    ].map((says) => `${call.method} ${path}: ${says}`);
  });
  return [...new Set(found)].sort();
}

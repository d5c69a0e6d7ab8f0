// Cuts an object down to the fields that some paths can reach, so that only those are kept in memory and redacted.

import { isJsonObject, type Json, type JsonObject, listAt } from "../../core/json/json.ts";
import type { Path, Step, Template } from "./parse.ts";

/** A tree of field names. A list has the projection of its items. */
export interface Projection {
  isWhole: boolean;
  readonly fields: Map<string, Projection>;
  /** Fields that are kept whole at any depth. */
  readonly anywhere: string[];
}

const empty = (): Projection => ({ isWhole: false, fields: new Map(), anywhere: [] });
const nothing = empty();

/** `ofList` starts at the List that has the objects as its `items`. */
export function projectionOf(ofObject: Template, ofList: Template = []): Projection {
  const list = empty();
  const item = fieldOf(list, "items");
  addTemplate([list], ofList);
  addTemplate([item], ofObject);
  const isWhole = item.isWhole || list.isWhole || list.anywhere.includes("items");
  return { isWhole, fields: item.fields, anywhere: [...item.anywhere, ...list.anywhere] };
}

function fieldOf({ fields }: Projection, name: string): Projection {
  const field = fields.get(name) ?? empty();
  fields.set(name, field);
  return field;
}

function addTemplate(from: readonly Projection[], template: Template): void {
  for (const { path, body } of template) {
    const ends = addPath(from, path);
    if (body === undefined) keepWhole(ends);
    else addTemplate(ends, body);
  }
}

function keepWhole(ends: readonly Projection[]): readonly Projection[] {
  for (const end of ends) end.isWhole = true;
  return [];
}

const addPath = (from: readonly Projection[], path: Path): readonly Projection[] =>
  path.reduce((ends, step, index) => addStep(ends, step, path[index + 1]), from);

function addStep(from: readonly Projection[], step: Step, next: Step | undefined): readonly Projection[] {
  switch (step.kind) {
    case "field":
      return from.map((one) => fieldOf(one, step.name));
    case "index":
    case "slice":
      return from;
    case "filter":
      addTemplate(from, [{ path: step.left }, ...(step.operator === "" ? [] : [{ path: step.right }])]);
      return from;
    case "union":
      // Unions in a row would multiply the tree.
      return from.length > 1 ? keepWhole(from) : [...new Set(step.paths.flatMap((path) => addPath(from, path)))];
    case "descendants":
      if (next?.kind !== "field") return keepWhole(from);
      for (const one of from) one.anywhere.push(next.name);
      return [];
    case "children":
      return keepWhole(from);
    case "literal":
      return [];
  }
}

/**
 * Redaction judges these by the fields beside them, such as a `value` by its `name`, so their map stays whole.
 * See `secret-fields.ts` and `redact-known.ts`.
 */
const judgedBySiblings = /^(?:values?|default|args|keys?|secretKey|data|stringData)$/;

export function project(map: JsonObject, projection: Projection, inherited: readonly string[] = []): JsonObject {
  if (projection.isWhole) return map;
  const anywhere = projection.anywhere.length === 0 ? inherited : [...inherited, ...projection.anywhere];
  const kept: [string, Json][] = [];
  for (const key of Object.keys(map)) {
    const [value = null, inner] = [map[key], projection.fields.get(key)];
    const isNamed = inner !== undefined || anywhere.includes(key);
    if (!isNamed && (anywhere.length === 0 || !hasField(value, anywhere))) continue;
    if (judgedBySiblings.test(key)) return map;
    kept.push([key, anywhere.includes(key) ? value : projectValue(value, inner ?? nothing, anywhere)]);
  }
  return Object.fromEntries(kept);
}

function projectValue(value: Json, projection: Projection, anywhere: readonly string[]): Json {
  if (Array.isArray(value)) return listAt(value).map((item) => projectValue(item, projection, anywhere));
  return isJsonObject(value) ? project(value, projection, anywhere) : value;
}

function hasField(value: Json, names: readonly string[]): boolean {
  if (typeof value !== "object" || value === null) return false;
  return names.some((name) => Object.hasOwn(value, name)) || Object.values(value).some((item) => hasField(item, names));
}

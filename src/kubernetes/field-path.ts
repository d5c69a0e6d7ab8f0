// Resolves the API server's field paths, such as `.spec.containers[name="app"].image`, in an object.

import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt } from "../core/json/json.ts";
import { tryJson } from "../core/json/read-json.ts";

export type Steps = readonly (string | number)[];

/** Returns the value, or undefined. A name may hold dots, as a ConfigMap's keys do, so the object's keys decide where it ends. */
export function fieldAt(object: JsonObject, field: string): Json | undefined {
  const steps = findSteps(object, field);
  return steps === null ? undefined : at(object, ...steps);
}

/** Returns the object without these fields. Fields that it does not have are ignored. */
export function withoutFields(object: JsonObject, fields: readonly string[]): JsonObject {
  return fields.reduce<JsonObject>((left, field) => {
    const steps = findSteps(left, field);
    return steps === null || steps.length === 0 ? left : (removeAt(left, steps) as JsonObject);
  }, object);
}

/** Returns the keys and indexes that lead to the field, or null if the object has no such field. */
export function parseSteps(object: JsonObject, field: string): Steps | null {
  return findSteps(object, /^[.[]/.test(field) ? field : `.${field}`);
}

function findSteps(value: Json | undefined, field: string): Steps | null {
  if (field === "") return [];
  for (const { step, length } of candidates(value, field)) {
    const rest = findSteps(at(value, step), field.slice(length));
    if (rest !== null) return [step, ...rest];
  }
  return null;
}

interface Candidate {
  readonly step: string | number;
  readonly length: number;
}

function candidates(value: Json | undefined, field: string): readonly Candidate[] {
  if (Array.isArray(value) && field.startsWith("[")) {
    const element = readElement(field);
    const index = element === null ? -1 : listAt(value).findIndex((item, place) => element.is(item, place));
    return element === null || index < 0 ? [] : [{ step: index, length: element.length }];
  }
  if (!isJsonObject(value) || !field.startsWith(".")) return [];
  return Object.keys(value)
    .filter((name) => field.startsWith(name, 1) && /^$|^[.[]/.test(field.slice(1 + name.length)))
    .sort((a, b) => b.length - a.length)
    .map((name) => ({ step: name, length: 1 + name.length }));
}

interface Element {
  readonly length: number;
  readonly is: (item: Json, index: number) => boolean;
}

const json = String.raw`"(?:[^"\\]|\\.)*"|[^,\]]+`;

/** `[2]`, `[="value"]` or `[name="app",port=80]` (structured-merge-diff, fieldpath/element.go). */
function readElement(field: string): Element | null {
  const whole = new RegExp(String.raw`^\[((?:[^=\]"]*=(?:${json}),?)+|\d+)\]`).exec(field);
  if (whole === null) return null;
  const [{ length }, inside = ""] = [whole[0], whole[1]];
  if (/^\d+$/.test(inside)) return { length, is: (_, index) => String(index) === inside };
  const pairs = [...inside.matchAll(new RegExp(`([^=,"]*)=(${json})`, "g"))].map(([, key = "", value = ""]) => ({
    key,
    value: canonicalJson(tryJson(value) ?? null),
  }));
  return {
    length,
    is: (item) => pairs.every(({ key, value }) => canonicalJson((key === "" ? item : at(item, key)) ?? null) === value),
  };
}

function removeAt(value: Json | undefined, [step, ...rest]: Steps): Json {
  if (Array.isArray(value)) {
    const list = listAt(value);
    if (rest.length === 0) return list.filter((_, index) => index !== step);
    return list.map((item, index) => (index === step ? removeAt(item, rest) : item));
  }
  const map = isJsonObject(value) ? value : {};
  const others = Object.entries(map).filter(([name]) => name !== step);
  const kept = Object.entries(map).map(([name, item]) => [name, name === step ? removeAt(item, rest) : item] as const);
  return Object.fromEntries(rest.length === 0 ? others : kept);
}

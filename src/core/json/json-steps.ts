// Walks JSON values in steps. They list keys, since `Object.entries` takes three times as long for a large map.

import { afterSteps, mapSteps, type Steps } from "../async/steps.ts";
import { canonicalJson } from "./digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt } from "./json.ts";

export type Entry = [key: string, value: Json];

export const entriesOf = (map: JsonObject): Entry[] => Object.keys(map).map((key) => [key, map[key] as Json]);

/** The same as `mapValues`. */
export function mapValuesSteps(map: JsonObject, change: (value: Json, key: string) => Steps<Json>): Steps<JsonObject> {
  const keys = Object.keys(map);
  const join = (values: Json[]): JsonObject => {
    if (keys.every((key, index) => values[index] === map[key])) return map;
    return Object.fromEntries(keys.map((key, index) => [key, values[index]])) as JsonObject;
  };
  return mapSteps(keys, (key) => change(map[key] as Json, key), join);
}

/** The same text as `canonicalJson`. */
export function canonicalJsonSteps(value: Json): Steps<string> {
  if (Array.isArray(value)) return mapSteps(listAt(value), canonicalJsonSteps, (items) => `[${items.join(",")}]`);
  if (!isJsonObject(value)) return canonicalJson(value);

  const member = (key: string): Steps<string> =>
    afterSteps(canonicalJsonSteps(value[key] as Json), (text) => `${canonicalJson(key)}:${text}`);
  return mapSteps(Object.keys(value).sort(), member, (members) => `{${members.join(",")}}`);
}

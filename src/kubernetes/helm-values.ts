// Merges the values of a Helm release, and checks the integer range of `--set`.
import { at, isJsonObject, type Json, type JsonObject } from "../core/json/json.ts";

/** Maps are merged, and everything else is replaced. */
export function mergedValues(base: JsonObject, over: JsonObject): JsonObject {
  const merged = Object.entries(over).map(([key, value]): [string, Json] => {
    const old = at(base, key);
    return [key, isJsonObject(old) && isJsonObject(value) ? mergedValues(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(merged) };
}

/** Helm's `--set` takes larger digits as text. */
export const isInt64 = (digits: string): boolean => BigInt.asIntN(64, BigInt(digits)) === BigInt(digits);

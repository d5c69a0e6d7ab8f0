// The values of a Helm release: how they are merged, and which of them are secret.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../core/json.ts";
import { looksSecret } from "./redact.ts";

/** Maps are merged, and everything else is replaced. */
export function mergedValues(base: JsonObject, over: JsonObject): JsonObject {
  const merged = Object.entries(over).map(([key, value]): [string, Json] => {
    const old = at(base, key);
    return [key, isJsonObject(old) && isJsonObject(value) ? mergedValues(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(merged) };
}

/** Charts also say `encryptionKey`, `tls.key` and `smtp.pass`. */
export const isSecretName = (name: string): boolean => looksSecret(name) || /(key|pass|salt)s?$/i.test(name);

/** Replaces every text and number below a name that promises a secret. */
export function withSecretValues(values: JsonObject, replace: (text: string) => string): JsonObject {
  const inMap = (map: JsonObject, isSecret: boolean): JsonObject =>
    Object.fromEntries(
      Object.entries(map).map(([key, item]) => {
        // The `key` of a toleration or a selector names a label.
        const name = key === "value" ? textAt(map, "name") : key === "key" && "operator" in map ? "" : key;
        return [key, inAny(item, isSecret || isSecretName(name))];
      }),
    );
  const inAny = (value: Json, isSecret: boolean): Json => {
    if (Array.isArray(value)) return listAt(value).map((item) => inAny(item, isSecret));
    if (isJsonObject(value)) return inMap(value, isSecret);
    return isSecret && value !== null && value !== "" && typeof value !== "boolean" ? replace(String(value)) : value;
  };
  return inMap(values, false);
}

/** Helm's `--set` takes larger digits as text. */
export const isInt64 = (digits: string): boolean => BigInt.asIntN(64, BigInt(digits)) === BigInt(digits);

// Redacts the objects of a listing before any path, sort key or filter sees them.
// Every hidden value becomes the same `***`. Tags would tell which of them are equal, and so confirm a guess.

import type { Json, JsonObject } from "../../core/json/json.ts";
import { isJsonObject, listAt, mapAt } from "../../core/kube/fields.ts";
import { leafMask } from "../../core/secrets/mask-by-origin.ts";
import { type MaskLeaf, maskFields } from "../../core/secrets/secret-fields.ts";
import { maskLog } from "../../core/secrets/secrets.ts";
import { lastAppliedAnnotation } from "../normalise.ts";
import { knownSecrets } from "../redact-known.ts";
import { collectSecretValues, isSecretObject } from "../redact-values.ts";

export const hiddenMark = "***";
/** Its tags are never shown. */
const anyKey = new Uint8Array(32);
const mask = () => hiddenMark;

/** If one object's secrets were hidden in another, a guess in a ConfigMap of one's own would be confirmed. */
export const hideAlone = <T extends Json>(value: T): T => knownSecrets(anyKey).hide(value);

export interface Redactor {
  /** Hides the values of the Secrets that are embedded in an object. Call it before the object is cut down. */
  hideEmbedded(object: JsonObject): JsonObject;
  object(object: JsonObject): JsonObject;
  /** For text that is no field of an object, such as a cell of the server's table. */
  text(text: string): string;
}

/** The objects of a listing repeat most of their texts, so each is judged once. */
export function createRedactor(): Redactor {
  const leaves = createCache<string>();
  const texts = createCache<string>();
  const copies = createCache<boolean>();
  const storedLeaf = leafMask(mask, () => true);
  const leaf: MaskLeaf = (value, place) =>
    leaves(`${place.hasSecretName} ${place.name.length} ${place.name}${value}`, () => storedLeaf(value, place));
  const text = (value: string): string =>
    texts(value, () => maskLog(value.replaceAll(/\*\*\* \([0-9a-f]{12}\)/g, hiddenMark), mask));
  const holdsSecret = (value: Json): boolean => {
    if (typeof value === "string") return copies(value, () => collectSecretValues(value).length > 0);
    if (!isJsonObject(value)) return Array.isArray(value) && value.some(holdsSecret);
    // The fields of managers are the largest part of most objects, and have only keys.
    for (const key in value) if (key !== "fieldsV1" && holdsSecret(value[key] ?? null)) return true;
    return isSecretObject(value);
  };
  return {
    hideEmbedded: (object) => (holdsSecret(object) ? hideAlone(object) : object),
    object: (object) => mapAt(maskAsSent(maskFields(hideAlone(object), mask, leaf), "", text)),
    text,
  };
}

/** What the rules for logs would hide in the line `key: value` must be hidden from a path to the value, too. */
function maskAsSent(value: Json, key: string, redact: (text: string) => string): Json {
  if (typeof value === "string") {
    const line = redact(`${key}: ${value}`);
    return line.startsWith(`${key}: `) ? line.slice(key.length + 2) : hiddenMark;
  }
  if (Array.isArray(value)) return listAt(value).map((item) => maskAsSent(item, "", redact));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      redact(name),
      name === lastAppliedAnnotation ? hiddenMark : maskAsSent(item, name, redact),
    ]),
  );
}

const maxCachedTexts = 5_000;
const maxCachedLength = 1_000;

function createCache<T>(): (key: string, compute: () => T) => T {
  const known = new Map<string, T>();
  return (key, compute) => {
    if (key.length > maxCachedLength) return compute();
    const cached = known.get(key);
    if (cached !== undefined) return cached;
    if (known.size === maxCachedTexts) known.clear();
    const value = compute();
    known.set(key, value);
    return value;
  };
}

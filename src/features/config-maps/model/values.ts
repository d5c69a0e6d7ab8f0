// Hashes some values of a ConfigMap or a Secret, so that a goal can name them without holding them.

import { digestOf } from "../../../core/json/digest.ts";
import { at, type Json, textAt } from "../../../core/json/json.ts";
import { isTag } from "../../../kubernetes/redact.ts";

/** Of a Secret, only tags are hashed. They are keyed, whereas the hash of a value could be guessed. */
export function hashValues(source: Json, keys: readonly string[]): string {
  const values = keys.map((key) => at(source, "data", key) ?? at(source, "binaryData", key) ?? null);
  return digestOf(textAt(source, "kind") === "Secret" ? values.filter((value) => isTag(textAt(value))) : values);
}

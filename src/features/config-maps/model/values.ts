// Hashes some values of a ConfigMap, so that a goal can name them without holding them.

import { digestOf } from "../../../core/json/digest.ts";
import { at, type Json } from "../../../core/json/json.ts";

export const hashValues = (configMap: Json, keys: readonly string[]): string =>
  digestOf(keys.map((key) => at(configMap, "data", key) ?? null));

// Replaces the secret values in Kubernetes objects with tags, which still show whether a value changed.

import type { V1Secret } from "@kubernetes/client-node";
import type { Json, JsonObject } from "../core/json/json.ts";
import { at, type Field, isJsonObject, type Kube, listAt, mapAt, textAt } from "../core/kube/fields.ts";
import { maskStored } from "../core/secrets/mask-by-origin.ts";
import type { Mask } from "../core/secrets/secret-names.ts";
import { secretTag } from "../core/secrets/secret-tag.ts";
import { lastAppliedAnnotation } from "./normalise.ts";

export { secretTag };

/** Whether the text is already a tag. */
export function isTag(text: string): boolean {
  return /^\*\*\*(?: \([0-9a-f]{12}\))?$/.test(text);
}

export const findTags = (text: string): readonly string[] => text.match(/\*\*\* \([0-9a-f]{12}\)/g) ?? [];

/**
 * A core/v1 Secret with tags for values, and its last-applied annotation emptied; anything else as it is. `data` and
 * `stringData` of the same value have the same tag. Tagging twice tags the tags.
 */
export function tagSecret(object: Kube<V1Secret>, key: Uint8Array): JsonObject {
  if (textAt(object, "kind") !== "Secret" || textAt(object, "apiVersion") !== "v1") return object;
  const tagged: Partial<Record<Field<V1Secret>, Json>> = { ...object };
  if (isJsonObject(object.data)) tagged.data = tagValues(object.data, key, "base64");
  if (isJsonObject(object.stringData)) tagged.stringData = tagValues(object.stringData, key, "utf8");
  const annotations = at(object, "metadata", "annotations");
  if (isJsonObject(object.metadata) && isJsonObject(annotations) && Object.hasOwn(annotations, lastAppliedAnnotation)) {
    tagged.metadata = { ...object.metadata, annotations: { ...annotations, [lastAppliedAnnotation]: "***" } };
  }
  return tagged;
}

/** The object as people may see it: without last-applied, and with tags for a Secret's values and for all other secrets. */
export function redactObject(object: JsonObject, key: Uint8Array, maskAll = maskStored): JsonObject {
  return maskAll(mapAt(withoutLastApplied(tagSecret(object, key))), tagMask(key, ""));
}

/** Tags in place of secrets. Tags of different scopes can't be compared, so nobody can test a guess on an object of their own. */
export function tagMask(key: Uint8Array, scope: string): Mask {
  return (secret) => secretTag(key, scope, Buffer.from(secret, "utf8"));
}

function tagValues(values: JsonObject, key: Uint8Array, encoding: "base64" | "utf8"): JsonObject {
  const tagged: Record<string, Json> = {};
  for (const [field, value] of Object.entries(values)) {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    tagged[field] = secretTag(key, field, Buffer.from(text, encoding));
  }
  return tagged;
}

function withoutLastApplied(value: Json): Json {
  if (Array.isArray(value)) return listAt(value).map(withoutLastApplied);
  if (!isJsonObject(value)) return value;
  const kept = Object.entries(value).filter(([field]) => field !== lastAppliedAnnotation);
  return Object.fromEntries(kept.map(([field, item]) => [field, withoutLastApplied(item)]));
}

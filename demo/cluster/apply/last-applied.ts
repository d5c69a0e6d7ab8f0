// Handles kubectl's last-applied annotation in server-side apply, as the API server does for the manager `kubectl`.
// Objects from client-side applies cause no conflicts, and their annotation stays current.
// Source: apimachinery, util/managedfields/internal/lastappliedmanager.go and lastappliedupdater.go.
import { asObject, asString, canonicalText, isObject, type JsonObject } from "../json.ts";
import type { Struct } from "../schema/types.ts";
import { difference, emptySet, type FieldSet } from "./field-set.ts";
import { compare, fieldsOf } from "./owned-fields.ts";

export const KUBECTL = "kubectl";
const ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";

const annotationsOf = (object: JsonObject): JsonObject => asObject(asObject(object.metadata).annotations);

/** Fields that still are as the annotation has them. */
export function lastAppliedFields(live: JsonObject, type: Struct, apiVersion: string): FieldSet {
  const text = asString(annotationsOf(live)[ANNOTATION]);
  const applied = text === "" ? undefined : parsed(text);
  if (applied === undefined || applied.apiVersion !== apiVersion) return emptySet();
  const { added, modified, removed } = compare(applied, live, type);
  return [added, modified, removed].reduce(difference, fieldsOf(applied, type));
}

/** Where the object has the annotation: the configuration as it was sent. */
export function withLastApplied(object: JsonObject, config: JsonObject): JsonObject {
  const annotations = annotationsOf(object);
  if (asString(annotations[ANNOTATION]) === "") return object;
  const { [ANNOTATION]: _sent, ...kept } = annotationsOf(config);
  const applied = { ...config, metadata: { ...asObject(config.metadata), annotations: kept } };
  const current = { ...annotations, [ANNOTATION]: `${canonicalText(applied)}\n` };
  return { ...object, metadata: { ...asObject(object.metadata), annotations: current } };
}

function parsed(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value as JsonObject) ? (value as JsonObject) : undefined;
  } catch {
    return undefined;
  }
}

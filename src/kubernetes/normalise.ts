// Normalizes a Kubernetes object by removing status, version fields and other server-written metadata.
import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";
import { requestAnnotation } from "../core/kube/kube.ts";
import type { ObjectChange } from "../core/records/object-change.ts";

export const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";

const versionFields: ReadonlySet<string> = new Set([
  "managedFields",
  "resourceVersion",
  "uid",
  "generation",
  "creationTimestamp",
  "selfLink",
]);

const versionAnnotations: ReadonlySet<string> = new Set([requestAnnotation, lastAppliedAnnotation]);

/**
 * The labels by which a Job selects its pods. The API server derives them from the uid, which differs in each dry run.
 */
const uidLabels: ReadonlySet<string> = new Set(["controller-uid", "batch.kubernetes.io/controller-uid"]);

/**
 * The object without status, managedFields and version fields. An annotations map that becomes empty is left out, and so is
 * the `creationTimestamp: null` that older servers write into pod templates. Doing it twice changes nothing.
 */
export function normalizeObject(object: JsonObject): JsonObject {
  const normalized: Record<string, Json> = {};
  const isOwnUid = (key: string, item: Json): boolean => uidLabels.has(key) && item === at(object, "metadata", "uid");
  for (const [key, value] of Object.entries(object)) {
    if (key === "status") continue;
    normalized[key] =
      key === "metadata" && isJsonObject(value) ? normalizeMetadata(value, isOwnUid) : withoutUids(value, isOwnUid);
  }
  return withoutRepeatedSources(normalized);
}

/** An operation of Argo CD that repeats the application's sources means the same without them. */
function withoutRepeatedSources(object: JsonObject): JsonObject {
  const sync = at(object, "operation", "sync");
  if (object.kind !== "Application" || !isJsonObject(sync)) return object;
  const isRepeated = (key: string, value: Json) =>
    /^sources?$/.test(key) && canonicalJson(value) === canonicalJson(at(object, "spec", key) ?? null);
  const kept = Object.entries(sync).filter(([key, value]) => !isRepeated(key, value));
  return { ...object, operation: { ...mapAt(object, "operation"), sync: Object.fromEntries(kept) } };
}

/**
 * Like `normalizeObject`, but keeps the status fields that a change names. False values are dropped, as controllers
 * drop them.
 */
export function normalizeForChange(
  { statusFields }: Pick<ObjectChange, "statusFields">,
  object: JsonObject,
): JsonObject {
  if (statusFields === undefined) return normalizeObject(object);
  const kept = Object.entries(mapAt(object, "status")).filter(
    ([key, value]) => statusFields.includes(key) && value !== false,
  );
  return { ...normalizeObject(object), status: Object.fromEntries(kept) };
}

/** Whether two objects have the same canonical JSON after normalization. */
export function isSameNormalized(a: JsonObject, b: JsonObject): boolean {
  return canonicalJson(normalizeObject(a)) === canonicalJson(normalizeObject(b));
}

type IsOwnUid = (key: string, item: Json) => boolean;

function normalizeMetadata(metadata: JsonObject, isOwnUid: IsOwnUid): JsonObject {
  const normalized: Record<string, Json> = {};
  for (const [key, value] of Object.entries(metadata)) {
    if (versionFields.has(key)) continue;
    if (key !== "annotations" || !isJsonObject(value)) {
      normalized[key] = key === "labels" ? withoutUids(value, isOwnUid) : value;
      continue;
    }
    const kept = Object.entries(value).filter(([name]) => !versionAnnotations.has(name));
    if (kept.length > 0) normalized[key] = Object.fromEntries(kept);
  }
  return normalized;
}

function withoutUids(value: Json, isOwnUid: IsOwnUid): Json {
  if (Array.isArray(value)) return listAt(value).map((item) => withoutUids(item, isOwnUid));
  if (!isJsonObject(value)) return value;
  const kept: Record<string, Json> = {};
  for (const [key, item] of Object.entries(value)) {
    if ((key === "creationTimestamp" && item === null) || isOwnUid(key, item)) continue;
    kept[key] = withoutUids(item, isOwnUid);
  }
  return kept;
}

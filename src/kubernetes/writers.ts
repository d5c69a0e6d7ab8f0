// Reads from an object's managedFields who wrote it and when.
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { requestAnnotation } from "../core/kube/kube.ts";
import { annotationManager } from "./field-managers.ts";

const secondsAt = (value: Json, ...path: readonly string[]): number =>
  Math.trunc((Date.parse(textAt(value, ...path)) || 0) / 1_000);

/** Leaves out status updates, which are not changes, and the second manager that holds the last-applied annotation. */
const writesOf = (object: JsonObject): readonly Json[] =>
  listAt(object, "metadata", "managedFields").filter(
    (one) => textAt(one, "subresource") !== "status" && textAt(one, "manager") !== annotationManager,
  );

/** In seconds since the epoch, as exact as Kubernetes keeps it; 0 where nothing tells. */
export const lastWritten = (object: JsonObject): number =>
  Math.max(0, ...writesOf(object).map((one) => secondsAt(one, "time")));

export const createdAt = (object: JsonObject): number => secondsAt(object, "metadata", "creationTimestamp");

export interface Writer {
  readonly by: string | null;
  readonly request: string | null;
}

/** Returns the manager of a spec field, for writes without a time such as `scale`. null if it has none or several. */
export function ownerOf(object: JsonObject, field: string): string | null {
  const owners = writesOf(object).filter((one) => Object.hasOwn(mapAt(one, "fieldsV1", "f:spec"), `f:${field}`));
  const [first, ...others] = new Set(owners.map((one) => textAt(one, "manager")));
  return others.length > 0 ? null : first || null;
}

/** Returns who wrote the object after that second. `by` is null if nobody or several did. */
export function writerSince(object: JsonObject, seconds: number): Writer {
  const later = writesOf(object).filter((one) => secondsAt(one, "time") > seconds);
  const [first] = later;
  if (first === undefined || new Set(later.map((one) => textAt(one, "manager"))).size > 1)
    return { by: null, request: null };
  const named = `f:${requestAnnotation}`;
  const ownsRequest = later.some((one) => Object.hasOwn(mapAt(one, "fieldsV1", "f:metadata", "f:annotations"), named));
  return {
    by: textAt(first, "manager") || null,
    request: ownsRequest ? textAt(object, "metadata", "annotations", requestAnnotation) || null : null,
  };
}

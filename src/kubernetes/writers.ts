// Reads from an object's managedFields who wrote it and when.
import { at, type Json, type JsonObject, listAt, textAt } from "../core/json/json.ts";

/** Owns the last-applied annotation, as in kubectl, so that giving up the other fields does not remove it. */
export const annotationManager = "kubectl-last-applied";

export const secondsAt = (value: Json, ...path: readonly string[]): number =>
  Math.trunc((Date.parse(textAt(value, ...path)) || 0) / 1_000);

/** Leaves out status updates, which are not changes, and the second manager that holds the last-applied annotation. */
export const managedWrites = (object: JsonObject): readonly Json[] =>
  listAt(object, "metadata", "managedFields").filter(
    (item) => textAt(item, "subresource") !== "status" && textAt(item, "manager") !== annotationManager,
  );

/** Returns the manager of a spec field, for writes without a time such as `scale`. null if it has none or several. */
export const findManager = (object: JsonObject, field: string): string | null =>
  findManagerAt(object, ["f:spec", `f:${field}`]);

/** The same for any path, written as managedFields do. */
export function findManagerAt(object: JsonObject, path: readonly string[]): string | null {
  const owners = managedWrites(object).filter((item) => at(item, "fieldsV1", ...path) !== undefined);
  const [first, ...others] = new Set(owners.map((owner) => textAt(owner, "manager")));
  return others.length > 0 ? null : first || null;
}

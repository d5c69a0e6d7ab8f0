// Lists the scalars of a document, with their paths and the names on the way to them.
import { isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { Path, Scalar } from "./assignments.ts";

export interface Leaf {
  readonly path: Path;
  readonly value: Scalar | null;
  /** The keys on its path, and the names of the objects, list items and patch targets that contain it. */
  readonly labels: readonly string[];
}

export function listLeaves(value: Json | undefined, path: Path = [], labels: readonly string[] = []): readonly Leaf[] {
  if (value === undefined) return [];
  if (value === null || typeof value !== "object") return [{ path, value, labels }];
  if (!isJsonObject(value)) return listAt(value).flatMap((item, index) => listLeaves(item, [...path, index], labels));
  const ownName = typeof path.at(-1) === "number" ? textAt(value, "name") || textAt(value, "path") : "";
  const names = [ownName, textAt(value, "metadata", "name"), textAt(value, "target", "name")].filter(Boolean);
  return Object.entries(value).flatMap(([key, item]) => listLeaves(item, [...path, key], [...labels, ...names, key]));
}

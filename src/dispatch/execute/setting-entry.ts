// Reads and replaces a named entry in a setting that is a list.
import { isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";

/** Returns null if the list has no entry of that name. */
export function findEntry(list: Json | null, name: string): JsonObject | null {
  const found = listEntries(list).find((item) => textAt(item, "name") === name);
  return isJsonObject(found) ? found : null;
}

/** Replaces the entry of that name, or removes it if `entry` is null. An empty list becomes null. */
export function withEntry(list: Json | null, name: string, entry: Json): Json {
  const others = listEntries(list).filter((item) => textAt(item, "name") !== name);
  const next = entry === null ? others : [...others, entry];
  return next.length === 0 ? null : next;
}

function listEntries(list: Json | null): readonly Json[] {
  return Array.isArray(list) ? (list as readonly Json[]) : [];
}

// Reads and replaces a named entry in a setting that is a list.
import { isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";

/** null where the list has none of that name. */
export function findEntry(list: Json | null, name: string): JsonObject | null {
  const found = listEntries(list).find((one) => textAt(one, "name") === name);
  return isJsonObject(found) ? found : null;
}

/** The list with this entry in place of the one of its name, or without any when it is null; an empty list is null. */
export function withEntry(list: Json | null, name: string, entry: Json): Json {
  const others = listEntries(list).filter((one) => textAt(one, "name") !== name);
  const next = entry === null ? others : [...others, entry];
  return next.length === 0 ? null : next;
}

function listEntries(list: Json | null): readonly Json[] {
  return Array.isArray(list) ? (list as readonly Json[]) : [];
}

// Finds and fills the `{{name}}` placeholders in the texts of a runbook.
import { isJsonObject } from "../json/json.ts";

const placeholder = /\{\{[ \t]*([A-Za-z_][\w-]*)[ \t]*\}\}/g;

/** Go templates close their blocks with these keywords. Like `{{.Name}}`, they are not runbook placeholders. */
export const templateKeywords: readonly string[] = ["else", "end"];

/** The built-in values of each run. A parameter named requestedAt is filled in earlier, so it keeps its value. */
export function builtInRunValues(run: string, requestedAt: number): Readonly<Record<string, string>> {
  return { run, requestedAt: new Date(requestedAt).toISOString() };
}

/**
 * Fills placeholders in every string at any depth, but not in keys. Filled text is not scanned again, and unknown
 * placeholders stay.
 */
export function fillPlaceholders<T>(value: T, values: Readonly<Record<string, string>>): T {
  return mapStrings(value, (whole, name) => (Object.hasOwn(values, name) ? (values[name] ?? whole) : whole)) as T;
}

/** Rewrites `{{ name }}` as `{{name}}`, so that it is one word of a command. */
export function normalisePlaceholders<T>(value: T): T {
  return mapStrings(value, (whole, name) => (templateKeywords.includes(name) ? whole : `{{${name}}}`)) as T;
}

export function findPlaceholders(text: string): readonly string[] {
  const names = [...text.matchAll(placeholder)].map(([, name = ""]) => name);
  return [...new Set(names)].filter((name) => !templateKeywords.includes(name));
}

function mapStrings(value: unknown, replace: (whole: string, name: string) => string): unknown {
  if (typeof value === "string") return value.replace(placeholder, replace);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, replace));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapStrings(item, replace)]));
}

// The common types and helpers for parsed results of data quality tools.
import { type Json, textAt } from "../../../../core/json/json.ts";
import { counted } from "../../../../core/text/plural.ts";

/** The values of a dataset's quality label, each with its display name. */
export const formats = {
  "great-expectations": "result of Great Expectations",
  dbt: "run_results.json of dbt",
  "dbt-sources": "sources.json of dbt",
} as const;

export type Format = keyof typeof formats;

export interface CheckResult {
  /** Taken from the check's definition, never from its findings. */
  readonly name: string;
  readonly outcome: "passed" | "warned" | "failed";
  /** Such as "3 rows" or "skipped". It holds only the bot's own words and numbers. */
  readonly detail: string;
}

export interface Report {
  readonly format: Format;
  readonly checks: readonly CheckResult[];
  /** When the tool created it, in ms. null if the tool does not report that. */
  readonly at: number | null;
  /** A sentence on why the checks are incomplete or unreliable, or null. */
  readonly trouble: string | null;
}

export function formatRows(count: Json | undefined): string {
  if (typeof count !== "number" || !(count > 0)) return "";
  return counted(count, "row");
}

/** Accepts only a time with a zone, because the bot's zone may differ from the Job's. */
export function parseTimestamp(value: Json, ...path: readonly string[]): number | null {
  const text = textAt(value, ...path);
  return /(?:Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) || null : null;
}

// Loads real output of Great Expectations 1.25.0 and dbt 1.11.16 on DuckDB for a table of four rows.
// Only the paths were changed. A wrong value in the table begins with ROW-.
import { readFileSync } from "node:fs";

/** As if it had been made at that time. */
export function resultOf(name: string, at = Date.now()): string {
  const text = readFileSync(new URL(`results/${name}.json`, import.meta.url), "utf8");
  return text.replace(/("(?:run_time|generated_at)": )"[^"]*"/, `$1"${new Date(at).toISOString()}"`);
}

export const rows = /ROW-|987654/;

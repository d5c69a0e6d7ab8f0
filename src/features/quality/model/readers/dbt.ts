// Parses dbt's run_results.json and sources.json into check results.
// Source: schemas.getdbt.com.
import { at, type Json, type JsonObject, listAt, textAt } from "../../../../core/json/json.ts";
import { formatKubectlAge } from "../../../../core/time/format-age.ts";
import { type CheckResult, formatRows, parseTimestamp, type Report } from "./report.ts";

/** Returns an empty list for an object that is not a dbt result. */
export function readDbt(document: JsonObject): readonly Report[] {
  const schema = textAt(document, "metadata", "dbt_schema_version");
  const format = schema.includes("/run-results/") ? "dbt" : schema.includes("/sources/") ? "dbt-sources" : null;
  if (format === null) return [];
  const checks = listAt(document, "results").flatMap(toCheckResult);
  const trouble = checks.length > 0 ? null : format === "dbt" ? "dbt ran no test." : "dbt checked no source.";
  return [{ format, checks, at: parseTimestamp(document, "metadata", "generated_at"), trouble }];
}

/** Statuses of models, seeds and hooks, and of tests that `dbt compile` only compiled. These checked nothing. */
const nonCheckStatuses = ["success", "no-op", "reused"];

const detailByStatus: ReadonlyMap<string, string> = new Map([
  ["skipped", "skipped"],
  ["error", "could not run"],
  ["runtime error", "could not run"],
  ["partial success", "built in part"],
  ["fail", ""],
  ["warn", ""],
]);

/** The result's `message` is left out, because a database's error quotes rows. */
function toCheckResult(result: Json): readonly CheckResult[] {
  const status = textAt(result, "status");
  if (nonCheckStatuses.includes(status)) return [];
  const name = checkName(textAt(result, "unique_id"));
  if (status === "pass") return [{ name, outcome: "passed", detail: "" }];
  const seconds = at(result, "max_loaded_at_time_ago_in_s");
  const loaded = typeof seconds === "number" ? `loaded ${formatKubectlAge(Math.max(0, seconds) * 1_000)} ago` : "";
  const detail = loaded || formatRows(at(result, "failures")) || (detailByStatus.get(status) ?? "unknown status");
  return [{ name, outcome: status === "warn" ? "warned" : "failed", detail }];
}

/** An id is `test.PROJECT.NAME.HASH`, `model.PROJECT.NAME` or `source.PROJECT.SOURCE.TABLE`. */
function checkName(id: string): string {
  const [kind = "", , ...names] = id.split(".");
  return (kind === "test" ? names[0] : `${kind} ${names.join(".")}`.trim()) || "a test";
}

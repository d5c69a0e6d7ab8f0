// Parses Great Expectations results into check results.
// It reads a validation's `to_json_dict()`, and the `describe_dict()` of a validation or a checkpoint.
import { at, type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../../../core/json/json.ts";
import { type CheckResult, formatRows, parseTimestamp, type Report } from "./report.ts";

/** Returns an empty list for an object that is not a Great Expectations result. */
export function readGreatExpectations(document: JsonObject): readonly Report[] {
  if (at(document, "statistics", "evaluated_expectations") !== undefined) return [toReport(document)];
  if (at(document, "statistics", "evaluated_validations") === undefined) return [];
  const reports = listAt(document, "validation_results").map(toReport);
  const isComplete = reports.length === numberAt(document, -1, "statistics", "evaluated_validations");
  const checks = reports.flatMap((report) => report.checks);
  const trouble = isComplete
    ? findContradiction(document, checks)
    : "The checkpoint lists only some of its validations.";
  return [...reports, { format: "great-expectations", checks: [], at: null, trouble }];
}

function toReport(validation: Json): Report {
  const checks = [...listAt(validation, "results"), ...listAt(validation, "expectations")].map(toCheckResult);
  return {
    format: "great-expectations",
    checks,
    at: parseTimestamp(validation, "meta", "run_id", "run_time"),
    trouble: findProblem(validation, checks),
  };
}

function findProblem(validation: Json, checks: readonly CheckResult[]): string | null {
  if (checks.length !== numberAt(validation, -1, "statistics", "evaluated_expectations"))
    return "The result lists only some of its expectations.";
  // The tool calls an empty suite a success.
  return checks.length === 0 ? "A suite has no expectations." : findContradiction(validation, checks);
}

function findContradiction(result: Json, checks: readonly CheckResult[]): string | null {
  const isExplained = at(result, "success") === true || checks.some(({ outcome }) => outcome !== "passed");
  return isExplained ? null : "The result is no success, but names no expectation that failed.";
}

function toCheckResult(result: Json): CheckResult {
  const config = at(result, "expectation_config") ?? result;
  const type = textAt(config, "type") || textAt(config, "expectation_type") || "an expectation";
  const column = textAt(config, "kwargs", "column");
  const name = column === "" ? type : `${column}: ${type}`;
  if (hasRaised(result)) return { name, outcome: "failed", detail: "could not be checked" };
  if (at(result, "success") === true) return { name, outcome: "passed", detail: "" };
  const severity = (textAt(config, "severity") || textAt(config, "kwargs", "severity")).toLowerCase();
  // An expectation without a result did not run, so it fails whatever its severity.
  const isWarning = ["warning", "info"].includes(severity) && at(result, "success") === false;
  return {
    name,
    outcome: isWarning ? "warned" : "failed",
    detail: formatRows(at(result, "result", "unexpected_count")),
  };
}

/** The exception may be recorded for the expectation, or for each of its metrics. */
function hasRaised(result: Json): boolean {
  const info = mapAt(result, "exception_info");
  return [info, ...Object.values(info)].some((entry) => at(entry, "raised_exception") === true);
}

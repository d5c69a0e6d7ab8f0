// Parses a validation Job's log into a result. Anything but a complete result of this run counts as a problem.
// Every Job has a log, which needs no token, bucket or sidecar. A termination message holds only 4 KB.

import { mapInSlices } from "../../../../core/async/event-loop.ts";
import { at, type JsonObject } from "../../../../core/json/json.ts";
import type { Tally, Validation } from "../../../../core/records/quality.ts";
import type { Redact } from "../../../../core/secrets/redact-output.ts";
import { redactedStart } from "../../../../core/secrets/redacted-start.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { readDbt } from "./dbt.ts";
import { findDocuments } from "./documents.ts";
import { readGreatExpectations } from "./great-expectations.ts";
import { type CheckResult, type Format, formats } from "./report.ts";

export type Result = Pick<Validation, "tally" | "trouble">;

/** The tolerance for differences between the clocks of nodes. */
export const clockToleranceMs = 5 * minuteMs;
const maxFindings = 5;
const maxNameLength = 100;

/**
 * Keys from the start, middle and end of results. Found outside a complete object, they show that a result was cut off.
 */
const resultKeyPattern =
  /"(?:success|expectation_config|evaluated_\w+|validation_results|result_url|metadata|dbt_schema_version|elapsed_time)"\s*:/;
const quotedResultPattern = /'(?:success|dbt_schema_version)': |\\"(?:evaluated_expectations|dbt_schema_version)\\"/;

export const noResult = (trouble: string): Result => ({ tally: null, trouble });

interface JobRun {
  readonly startedAt: number;
  /** The log is read unredacted, since a mask could break its JSON. Only the names of checks leave it. */
  readonly redact: Redact;
}

/** All results in the log count together, and one of them must have the format. */
export async function readLog(log: string, format: Format, { startedAt, redact }: JobRun): Promise<Result> {
  const { whole, rest, overLimit } = await findDocuments(log);
  if (overLimit !== null) return noResult(`An object in the log ${overLimit}.`);
  const read = await mapInSlices(whole, (document) => {
    const reports = [...readGreatExpectations(document), ...readDbt(document)];
    return reports.length === 0 && isFragment(document) ? null : reports;
  });
  const reports = read.flatMap((found) => found ?? []);
  if (resultKeyPattern.test(rest) || read.includes(null))
    return noResult("A result in the log is cut off, or other lines stand inside it.");
  if (!reports.some((report) => report.format === format)) {
    const hint = quotedResultPattern.test(log)
      ? " One is there as quoted text or a Python value: print it as plain JSON."
      : "";
    return noResult(`The log has no ${formats[format]}.${hint}`);
  }
  if (reports.some((report) => report.at !== null && report.at < startedAt - clockToleranceMs))
    return noResult("The result is older than its Job: an earlier run has left it behind.");
  const checks = reports.flatMap((report) => report.checks);
  const trouble = reports.find((report) => report.trouble !== null)?.trouble ?? null;
  return checks.length === 0
    ? noResult(trouble ?? "The result has no checks.")
    : { tally: tallyChecks(checks, redact), trouble };
}

/** Whether the object is a single entry of a result whose beginning is lost. */
const isFragment = (document: JsonObject): boolean =>
  ["expectation_config", "expectation_type", "unique_id"].some((key) => at(document, key) !== undefined) &&
  ["success", "status"].some((key) => at(document, key) !== undefined);

function tallyChecks(checks: readonly CheckResult[], redact: Redact): Tally {
  const { passed = [], warned = [], failed = [] } = Object.groupBy(checks, ({ outcome }) => outcome);
  const findings = [...failed, ...warned].slice(0, maxFindings).map(({ name, outcome, detail }) => {
    const details = [outcome === "warned" ? "warning" : "", detail].filter((part) => part !== "").join(", ");
    const shown = redactedStart(name, maxNameLength + 1, redact).start.replace(/[\s`\p{C}]+/gu, " ");
    return `${shown.slice(0, maxNameLength)}${shown.length > maxNameLength ? "…" : ""}${details && ` (${details})`}`;
  });
  return { passed: passed.length, warned: warned.length, failed: failed.length, findings };
}

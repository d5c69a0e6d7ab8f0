// The result of running test files, read from the reporter's lines.
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { checkGuarantees } from "./guarantees.ts";
import type { ReportLine } from "./reporter.ts";

export interface Result {
  readonly passedFiles: readonly string[];
  readonly failedFiles: readonly string[];
  readonly passedTests: number;
  readonly failedTests: number;
  readonly skippedTests: number;
  /** Each failed test with its error. */
  readonly failures: readonly string[];
  /** Failures that belong to no test file, such as a crash or a type error. They are never retried. */
  readonly problems: readonly string[];
  /** One sentence for each failed file that leaves a guarantee in doubt. */
  readonly reasonsAgainstRetry: readonly string[];
}

export const emptyResult: Result = {
  passedFiles: [],
  failedFiles: [],
  passedTests: 0,
  failedTests: 0,
  skippedTests: 0,
  failures: [],
  problems: [],
  reasonsAgainstRetry: [],
};

export const hasPassed = (result: Result): boolean => result.failedFiles.length + result.problems.length === 0;

export function mergeResults(results: readonly Result[]): Result {
  const sum = (count: (result: Result) => number): number => results.reduce((all, one) => all + count(one), 0);
  return {
    passedFiles: results.flatMap((result) => result.passedFiles),
    failedFiles: results.flatMap((result) => result.failedFiles),
    passedTests: sum((result) => result.passedTests),
    failedTests: sum((result) => result.failedTests),
    skippedTests: sum((result) => result.skippedTests),
    failures: results.flatMap((result) => result.failures),
    problems: results.flatMap((result) => result.problems),
    reasonsAgainstRetry: results.flatMap((result) => result.reasonsAgainstRetry),
  };
}

export const withProblem = (result: Result, problem: string): Result => ({
  ...result,
  problems: [...result.problems, problem],
});

/** Node's flags that make it write the report that `readResult` reads. */
export const reporterFlags = (report: string): readonly string[] => [
  `--test-reporter=${fileURLToPath(new URL("./reporter.ts", import.meta.url))}`,
  `--test-reporter-destination=${report}`,
];

/** The result of one process that was given `files`. A bad end that no failed file explains is a problem. */
export function readResult(report: string, files: readonly string[], exitCode: number): Result {
  // What follows the last newline is empty, or was cut off by a crash.
  const texts = existsSync(report) ? readFileSync(report, "utf8").split("\n").slice(0, -1) : [];
  const lines = texts.map((text) => JSON.parse(text) as ReportLine);
  const ended = lines.filter((line) => line.kind === "file");
  const known = ended.filter(({ file }) => files.includes(file));
  const count = (status: string): number =>
    lines.filter((line) => line.kind === "test" && line.status === status).length;
  const failedFiles = known.filter(({ passed }) => !passed).map(({ file }) => file);
  const result: Result = {
    passedFiles: known.filter(({ passed }) => passed).map(({ file }) => file),
    failedFiles,
    passedTests: count("passed"),
    failedTests: count("failed"),
    skippedTests: count("skipped"),
    failures: lines.filter((line) => line.kind === "failure").map(({ title, error }) => `${title}\n${error}`),
    problems: ended
      .filter(({ file, passed }) => !passed && !files.includes(file))
      .map(({ file }) => `"${file}" failed outside the test files.`),
    reasonsAgainstRetry: failedFiles.flatMap((file) => checkGuarantees(file, lines) ?? []),
  };
  if (lines.at(-1)?.kind !== "end")
    return withProblem(result, `A test process ended early, with exit code ${exitCode}.`);
  if (exitCode === 0 || (exitCode === 1 && !hasPassed(result))) return result;
  return withProblem(result, `A test process ended with exit code ${exitCode}, and no test file explains it.`);
}

/** Adds a problem if any of `files` has neither passed nor failed. */
export function checkAllRan(result: Result, files: readonly string[]): Result {
  const ran = new Set([...result.passedFiles, ...result.failedFiles]);
  const missing = files.filter((file) => !ran.has(file));
  return missing.length === 0 ? result : withProblem(result, `These files did not finish: ${missing.join(" ")}`);
}

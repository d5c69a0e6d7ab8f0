// The lines that the test runner prints.
import { hasPassed, type Result } from "./result.ts";

/** Prints nothing for an empty text. */
export function print(text: string): void {
  if (text !== "") process.stdout.write(`${text}\n`);
}

export const formatCount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

export function formatGroup(name: string, result: Result, seconds: number): string {
  const files = result.passedFiles.length + result.failedFiles.length;
  const tests = result.passedTests + result.failedTests + result.skippedTests;
  const counts = files === 0 ? "" : `${formatCount(tests, "test")} in ${formatCount(files, "file")}, `;
  return `${hasPassed(result) ? "ok    " : "FAILED"} ${name}: ${counts}${seconds.toFixed(0)} s`;
}

export function formatFailures({ failures, problems }: Pick<Result, "failures" | "problems">): string {
  return [...failures, ...problems].map((text) => `\n✖ ${text.replaceAll("\n", "\n    ")}\n`).join("");
}

/** The failed files, then the closing count. */
export function formatTotal(result: Result, time: string): string {
  const files = result.passedFiles.length + result.failedFiles.length;
  const counts = [
    `${formatCount(result.passedTests, "test")} passed`,
    `${result.failedTests} failed`,
    ...(result.skippedTests === 0 ? [] : [`${result.skippedTests} skipped`]),
    ...(result.problems.length === 0 ? [] : [formatCount(result.problems.length, "other failure")]),
  ];
  const total = `${hasPassed(result) ? "PASSED" : "FAILED"}: ${counts.join(", ")}; ${formatCount(files, "file")}, ${time}`;
  return [...result.failedFiles.map((file) => `Failed: ${file}`), total].join("\n");
}

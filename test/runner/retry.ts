// Ends a test run: in CI it runs failed files once more and names those that then pass as FLAKY.
import { appendFileSync } from "node:fs";
import { formatCount, formatFailures, print } from "./format.ts";
import { hasPassed, type Result } from "./result.ts";

/** More failed files than this are a fault, and to run them again would be to repeat the tier. */
export const maxRetriedFiles = 5;

export interface Retry {
  /** The first result without the failed files that passed on their second try. */
  readonly result: Result;
  readonly flakyFiles: readonly string[];
}

/** Retries only with TEST_RETRY=1. TEST_FLAKY_LOG names a file that collects how the second tries of several runs ended. */
export async function retryFailedFiles(
  first: Result,
  runAgain: (files: readonly string[]) => Promise<Result>,
  env: NodeJS.ProcessEnv,
): Promise<Retry> {
  const { failedFiles } = first;
  const unchanged: Retry = { result: first, flakyFiles: [] };
  if (env.TEST_RETRY !== "1" || failedFiles.length === 0) return unchanged;
  const reason = checkRetry(first);
  if (reason !== null) {
    print(`No retry: ${reason}.`);
    logOutcome(`No retry: ${reason}.`, env);
    return unchanged;
  }
  print(`Trying ${formatCount(failedFiles.length, "failed file")} once more: ${failedFiles.join(" ")}`);
  const second = await runAgain(failedFiles);
  if (!hasPassed(second)) print(formatFailures(second));
  const flakyFiles = second.passedFiles;
  for (const file of failedFiles)
    logOutcome(flakyFiles.includes(file) ? formatFlaky([file]) : `FAILED: ${file} failed on its second try too.`, env);
  const result: Result = {
    ...second,
    passedFiles: [...first.passedFiles, ...flakyFiles],
    passedTests: first.passedTests + Math.max(0, first.failedTests - second.failedTests),
    skippedTests: first.skippedTests,
  };
  return { result, flakyFiles };
}

function logOutcome(line: string, { TEST_FLAKY_LOG: file }: NodeJS.ProcessEnv): void {
  if (file) appendFileSync(file, `${line}\n`);
}

/** The reason against a retry, or null. */
export function checkRetry({ failedFiles, problems, reasonsAgainstRetry }: Result): string | null {
  if (problems.length > 0) return "a failure belongs to no test file";
  if (reasonsAgainstRetry.length > 0) return reasonsAgainstRetry.join("; ");
  return failedFiles.length > maxRetriedFiles ? `more than ${maxRetriedFiles} files failed` : null;
}

export const formatFlaky = (files: readonly string[]): string =>
  files.map((file) => `FLAKY: ${file} passed only on its second try.`).join("\n");

/** The environment for test processes: a runner that a test starts must not take this run's settings for its own. */
export function childEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    ...env,
    TEST_RETRY: undefined,
    TEST_FLAKY_LOG: undefined,
    TEST_FAILURE_LOG: undefined,
    NODE_TEST_CONTEXT: undefined,
  };
}

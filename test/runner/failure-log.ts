// Keeps the failures of a tier for the end of a CI run, where a log that was cut still shows them.
import { appendFileSync } from "node:fs";
import { formatFailures } from "./format.ts";
import type { Result } from "./result.ts";

const maxLength = 1_500;

/** TEST_FAILURE_LOG names the file. */
export function logFailures({ failures, problems }: Result, { TEST_FAILURE_LOG: file }: NodeJS.ProcessEnv): void {
  if (file)
    appendFileSync(file, formatFailures({ failures: failures.map((text) => text.slice(0, maxLength)), problems }));
}

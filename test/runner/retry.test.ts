// What CI does not try again.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { emptyResult, type Result } from "./result.ts";
import { checkRetry, maxRetriedFiles, retryFailedFiles } from "./retry.ts";

const failing = (count: number): Result => ({
  ...emptyResult,
  failedFiles: Array.from({ length: count }, (_, index) => `test/${index}.test.ts`),
});

test("a few failed files are tried again, but not a whole tier", () => {
  assert.equal(checkRetry(failing(maxRetriedFiles)), null);
  assert.equal(checkRetry(failing(maxRetriedFiles + 1)), "more than 5 files failed");
});

test("a failure outside the files ends the run, though a file failed too", () => {
  assert.equal(checkRetry({ ...failing(1), problems: ["uncaughtException"] }), "a failure belongs to no test file");
});

test("the reason against a retry is kept for the end of a CI run", async (t) => {
  const log = writeTemporaryFile(t, "flaky", "");

  await retryFailedFiles(failing(maxRetriedFiles + 1), () => assert.fail(), { TEST_RETRY: "1", TEST_FLAKY_LOG: log });

  assert.equal(readFileSync(log, "utf8"), "No retry: more than 5 files failed.\n");
});

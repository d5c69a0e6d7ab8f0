// What CI does not try again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyResult, type Result } from "./result.ts";
import { checkRetry, maxRetriedFiles } from "./retry.ts";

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

// Tests the waits of exponential back-off.
import assert from "node:assert/strict";
import { test } from "node:test";
import { backoffMs } from "../../src/core/async/backoff.ts";

const limits = { firstMs: 250, maxMs: 1_500 };

test("the wait starts at the first value and doubles up to the limit", () => {
  assert.deepEqual(
    [0, 1, 2, 3, 4].map((attempt) => backoffMs(attempt, limits)),
    [250, 500, 1_000, 1_500, 1_500],
  );
});

test("the wait stays at the limit when the doubling overflows", () => {
  assert.equal(backoffMs(5_000, limits), 1_500);
});

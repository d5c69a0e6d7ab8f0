// Tests that a sparkline loses neither a peak nor a recovery.
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatSparkline } from "../../src/core/messages/sparkline.ts";

test("a recovery in the last value is drawn, and the peak before it too", () => {
  const values = [...Array.from({ length: 58 }, () => 0), 30, 0];
  assert.equal(formatSparkline(values, { low: 0, high: 30, endsWithLast: true }), "▁▁▁▁▁▁▁▁▁▁█▁");
  assert.equal(formatSparkline([30], { low: 0, high: 30, endsWithLast: true }), "█");
});

// Tests when a data quality gate is open, and how the configuration and the policy use it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Validation } from "../../../src/core/records/quality.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { evaluateGate } from "../../../src/features/quality/model/gate.ts";
import type { Dataset } from "../../../src/features/quality/model/port.ts";
import { mergeValidations } from "../../../src/features/quality/port.ts";

const now = Date.parse("2026-12-18T12:00:00Z");
const hourMs = 3_600_000;
const tally = { passed: 3, warned: 1, failed: 0, findings: [] };
const passed = (hoursAgo: number, more: Partial<Validation> = {}): Validation => ({
  job: "orders-1",
  jobUid: `uid-${hoursAgo}`,
  pod: null,
  at: now - hoursAgo * hourMs,
  tally,
  trouble: null,
  ...more,
});
const failed = { jobUid: "failed", tally: { ...tally, failed: 1 } };
const annotated = (key: string, value: string) => ({
  metadata: { annotations: { [`countersign.dev/${key}`]: value } },
});
const stateOf = (ended: readonly Validation[], object: JsonObject = {}, running: string | null = null) =>
  evaluateGate({ object } as Dataset, { ended, running }, now).state;

test("Guarantee (data quality): A quality gate opens only for a recent validation that passed", () => {
  assert.equal(stateOf([passed(26), passed(30, failed)]), "passed");
  assert.equal(stateOf([passed(27)]), "stale");
  assert.equal(stateOf([passed(27)], annotated("max-age", "2d")), "passed");
  assert.equal(stateOf([passed(1)], annotated("max-age", "1 day")), "unknown");
  assert.equal(stateOf([passed(-1)]), "unknown");
  assert.equal(stateOf([]), "no result");
  assert.equal(stateOf([passed(1, failed), passed(2)]), "failed");
  assert.equal(stateOf([passed(1, { trouble: "The Job failed." })]), "failed");
  assert.equal(stateOf([passed(1, { tally: null, trouble: "Cut off." }), passed(2)]), "no result");
  assert.equal(stateOf([passed(1)], {}, "orders-2"), "running");
  assert.equal(stateOf([passed(1)], annotated("quarantined", "")), "quarantined");
  assert.equal(stateOf([passed(2)], { status: { lastScheduleTime: "2026-12-18T10:00:01Z" } }), "passed");
  assert.equal(stateOf([passed(2)], { status: { lastScheduleTime: "2026-12-18T11:00:00Z" } }), "no result");
  const unread = refuse("cluster-unreachable", "No answer.", "Try again.");
  assert.equal(evaluateGate({ object: {} } as Dataset, unread, now).state, "unknown");
});

test("the history keeps the newest 30, each once, and a failure before a pass of the same second", () => {
  const kept = Array.from({ length: 30 }, (_, hours) => passed(hours + 2));
  const next = mergeValidations(kept, [passed(1), passed(1, failed), passed(2)]);
  assert.deepEqual(
    [next.length, ...next.slice(0, 4).map(({ jobUid }) => jobUid)],
    [30, "failed", "uid-1", "uid-2", "uid-3"],
  );
});

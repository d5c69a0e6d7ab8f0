// Tests that a write from outside stays a possible cause of its pods' failure, however late a watch reports it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addWrites } from "../../src/changes/history/add-writes.ts";
import { findSuspects } from "../../src/changes/history/suspects.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { HarmOnset } from "../../src/core/records/workload-history.ts";
import { watchedWrites } from "../../src/dispatch/history/outside-writes.ts";
import { readOutside } from "../../src/dispatch/history/read-outside.ts";
import { RecentChanges } from "../../src/integrations/kubernetes/recent/recent.ts";

const ms = (second: number): number => 1_800_000_000_000 + second * 1_000;
const web = { kind: "Deployment", namespace: "shop", name: "web" };
/** The failing pods were created in second 10. */
const harm: HarmOnset = { kind: "pods", podAt: ms(10), from: ms(40), by: ms(41), seenAt: ms(60) };

/** The second that the object names, and the one at which the watch reports it. */
type Report = readonly [written: number, seen: number];

function version(generation: number, manager: string, written: number): JsonObject {
  const managedFields = [{ manager, operation: "Update", time: new Date(ms(written)).toISOString(), fieldsV1: {} }];
  return {
    metadata: { name: "web", namespace: "shop", generation, resourceVersion: String(generation), managedFields },
    spec: { template: { spec: { containers: [{ name: "web", image: `web:v${generation}` }] } } },
  };
}

/** Returns the seconds at which the suspects were reported. With `isRestarted` the log is saved and read again. */
function suspectsAmong(reports: readonly Report[], manager: string, isRestarted: boolean): readonly number[] {
  let now = ms(0);
  let recent = new RecentChanges(() => now);
  const sink = recent.workloadSink({ kind: "Deployment", resource: "deployments" });
  sink.listing();
  sink.put(version(1, manager, -5_000));
  sink.listed();

  for (const [index, [written, seen]] of reports.entries()) {
    now = ms(seen);
    sink.put(version(index + 2, manager, written));
  }

  if (isRestarted) {
    const saved = recent.toText(now);
    recent = new RecentChanges(() => now);
    recent.restore(saved);
  }

  const { changes } = recent.seen({ since: ms(0), namespace: null });
  const details = recent.seen({ since: ms(0), namespace: null, writes: true }).changes;
  const found = watchedWrites({ changes, details }, web, []);
  const { writes } = addWrites({ id: "web", writes: [], harms: [], owed: [] }, found);
  return findSuspects(writes, harm, 600_000).map(({ at }) => (at - ms(0)) / 1_000);
}

function assertSuspects(reports: readonly Report[], expected: readonly number[]): void {
  for (const manager of ["kubectl", "argocd-controller"])
    for (const isRestarted of [false, true]) assert.deepEqual(suspectsAmong(reports, manager, isRestarted), expected);
}

test("Guarantee (execution): A write that a watch reports after its pods were created is still a possible cause", () => {
  assertSuspects([[10, 11]], [11]);
  assertSuspects([[9, 25]], [25]);
});

test("a write that was made after the failing pods is no cause", () => {
  assertSuspects([[11, 11]], []);
});

test("each end of a series of writes has its own time", () => {
  const first: Report = [10, 12];

  assertSuspects([first, [20, 20]], [12]);
  assertSuspects([first, [20, 20], [30, 30]], [12]);
});

test("a write that leaves the object's times as they were counts from its report", () => {
  assertSuspects([[-5_000, 20]], []);
});

test("of two writes that a watch reports in one millisecond, the later one is the last of the history", async () => {
  const recent = new RecentChanges(() => ms(20));
  const sink = recent.workloadSink({ kind: "Deployment", resource: "deployments" });
  sink.listing();
  sink.put(version(1, "kubectl", -5_000));
  sink.listed();
  sink.put(version(2, "first", 10));
  sink.put(version(3, "second", 11));

  const deps = { clusters: { get: () => ({ changes: async (query) => recent.seen(query) }) } };
  const object = { cluster: "production", kind: { kind: "Deployment" }, namespace: "shop", name: "web" };
  const look = { object, request: { execution: null }, readAt: ms(20), windowMs: 600_000, isTroubled: false };
  const found = await readOutside(deps, look, { readAt: ms(20), objects: [] });
  const { writes } = addWrites({ id: "web", writes: [], harms: [], owed: [] }, found.writes);

  assert.deepEqual(
    writes.map(({ manager }) => manager),
    ["first", "second"],
  );
});

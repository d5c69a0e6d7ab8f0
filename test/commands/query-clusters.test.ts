// Tests when a query cluster counts as too small, and the cost of its workers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { workloadCost } from "../../src/commands/query-clusters/workers/cost.ts";
import { judgeLoad } from "../../src/commands/query-clusters/workers/render.ts";

const busy = { running: 4, queued: 8, longestWaitMs: 120_000, memoryBytes: 0, activeWorkers: null };

for (const [name, wanted, ready, load, verdict] of [
  ["a long queue", 2, 2, {}, { kind: "too-small", to: 6, why: "2 × (4 running + 8 queued) / 4 = 6" }],
  ["one query too many", 2, 2, { queued: 1 }, { kind: "too-small", to: 3, why: "2 × (4 running + 1 queued) / 4 ≈ 3" }],
  ["a burst", 2, 2, { queued: 900 }, { kind: "too-small", to: 8 }],
  ["a short wait", 2, 2, { longestWaitMs: 60_000 }, { kind: "keeps-up" }],
  ["pods that are not ready", 6, 2, {}, { kind: "workers-missing", working: 2 }],
  ["workers that the coordinator does not see", 6, 6, { activeWorkers: 5 }, { kind: "workers-missing", working: 5 }],
  ["a queue while nothing runs", 2, 2, { running: 0 }, { kind: "held-back" }],
  ["a queue and no workers", 0, 0, { running: 0 }, { kind: "too-small", to: 1 }],
  ["no queue and no workers", 0, 0, { running: 0, queued: 0 }, { kind: "stopped" }],
] as const)
  test(`a query cluster with ${name}: ${verdict.kind}`, () =>
    assert.partialDeepStrictEqual(judgeLoad({ wanted, ready }, { ...busy, ...load }, 60_000), verdict));

const prices = { currency: "EUR", cpuHour: 0.04, memoryGiBHour: 0.005, gpuHour: 1 };
const workload = (...all) => ({
  spec: { template: { spec: { containers: all.map((resources) => ({ resources })) } } },
});

test("all containers count, and a limit stands in for a missing request", () => {
  const worker = { requests: { cpu: "3" }, limits: { cpu: "8", memory: "16Gi", "nvidia.com/gpu": 1 } };
  assert.deepEqual(workloadCost(workload(worker, { requests: { cpu: "1000m" } }), [0, 10], prices), {
    hour: "Cost per hour: 0.00 EUR → 12.40 EUR",
    month: "Per month (730 hours): 0.00 EUR → 9,052.00 EUR",
    formula: "Formula: pods × (4 cores × 0.04 + 16 GiB × 0.005 + 1 GPU × 1) EUR per hour",
  });
});

test("without requests or prices the cost is unknown, never zero", () => {
  assert.match(String(workloadCost(workload({}), [1, 2], prices)), /unknown: its pods request no CPU/);
  assert.match(String(workloadCost(workload({ requests: { cpu: "1" } }), [1, 2], null)), /unknown: .* has no prices/);
});

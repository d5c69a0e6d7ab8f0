// Tests that SQL in databases that hang leaves slots for other executions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlChange, stopSessionChange } from "../../src/changes/drafts/database.ts";
import { lockKeys } from "../../src/dispatch/plan/lock-keys.ts";
import { orderByTarget } from "../../src/jobs/target-order.ts";

const scope = (name: string) => ({ name, environment: "production", workloads: [] });
const job = (id: string, targets: readonly string[]) => ({ id, targets, dueAt: 0, since: 0, claim: null });
const sqlJob = (id: string, database: string, kind: string) => {
  const input = { text: "", kind, maxRows: 1, countable: true, timeoutMs: 1, tables: [] };
  return job(id, lockKeys({ changes: [sqlChange(scope(database), input, id)] }));
};
const others = [
  job("y-kill", lockKeys({ changes: [stopSessionChange(scope("shop"), "kill-session", {})] })),
  job("z-restart", ["prod:shop/deployment/checkout"]),
];
const started = (jobs, slots = 8) => orderByTarget(jobs, { now: 1, perCluster: 8, slots }).go.map(({ id }) => id);
const numbers = [1, 2, 3, 4, 5, 6, 7, 8, 9];

test("two reads of a database start at once, beside its write and the reads of another", () => {
  const reads = numbers.map((n) => sqlJob(`r${n}`, "shop", "read"));
  const jobs = [...reads, sqlJob("s", "ledger", "read"), sqlJob("w", "shop", "write"), ...others];
  assert.deepEqual(started(jobs), ["r1", "r2", "s", "w", "y-kill", "z-restart"]);
});

test("writes in many databases leave two slots, and one starts however few there are", () => {
  const jobs = [...numbers.map((n) => sqlJob(`w${n}`, `shard-${n}`, "write")), ...others];
  assert.deepEqual(started(jobs), ["w1", "w2", "w3", "w4", "w5", "w6", "y-kill", "z-restart"]);
  assert.deepEqual(started(jobs, 1), ["w1", "y-kill", "z-restart"]);
});

test("maintenance and batches keep no write waiting, in their database or for a slot", () => {
  const long = (id: string, database: string, work: object) =>
    job(id, lockKeys({ changes: [sqlChange(scope(database), { kind: "write", ...work }, id)] }));
  const jobs = [
    long("a1", "shop", { maintenance: {} }),
    long("a2", "shop", { maintenance: {} }),
    long("b", "shop", { batches: {} }),
    ...numbers.map((n) => long(`c${n}`, `shard-${n}`, { batches: {} })),
    sqlJob("w", "shop", "write"),
  ];
  assert.deepEqual(started(jobs), ["a1", "b", "c1", "w"]);
  assert.deepEqual(started(jobs, 2), ["a1", "w"]);
});

// Tests the stored steps of a write in a database: who may store the intent to commit, and until when it can be cancelled.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { endAfterRestore } from "../../src/approvals/lifecycle/restored.ts";
import { sqlChange } from "../../src/changes/drafts/database.ts";
import { mayAskAgain } from "../../src/dispatch/restore/requests.ts";
import { findInterrupted } from "../../src/features/databases/write/run.ts";
import { compareRuns } from "../../src/integrations/postgres/write/outcome.ts";
import { approved, asker, codes, context, executing, held, written } from "./fixtures.ts";
import { codeOf, minute, ok, start } from "./make.ts";

const tables = [{ name: "public.orders", operation: "insert" }];
const input = { text: "INSERT INTO orders VALUES (1)", kind: "write", maxRows: 1, countable: true, tables };
const change = sqlChange({ name: "shop", environment: "production", workloads: [] }, input, "r-4k7m2qx");
const asWrite = (request) => ({ ...request, plan: { ...request.plan, changes: [change] } });
const server = { systemId: "7", timeline: "00000001", walPosition: "1/A0", startedAt: "1.5", statisticsResetAt: "1" };
const transaction = { ...server, id: "742", changes: "It changed 1 row." };

const record = (request, more: object, when = context()) =>
  step(request, { kind: "step-recorded", ...held, step: { ...written, state: "intended", ...more } }, when);
const running = ok(record(asWrite(executing()), {})).request;
const committing = ok(record(running, { transaction }));
const cancel = (request) => step(request, { kind: "cancel", by: asker, reason: null }, context());

test("the intent to commit is stored once, with the transaction in its audit record", () => {
  assert.deepEqual(committing.effects[0].event.details.transaction, transaction);
  assert.deepEqual(committing.request.execution.steps[0].transaction, transaction);
  for (const again of [{ transaction }, {}]) assert.equal(codeOf(record(committing.request, again)), "already-so");
  assert.equal(codeOf(record(running, {})), "already-so");
});

test("Guarantee (execution): SQL is not committed after a cancel, a halt, a restore, a takeover or the end of its lease", () => {
  const late = context({ now: start + minute });
  const taken = ok(step(running, { kind: "recovered", runner: "r2", leaseMs: minute }, late)).request;
  const refusals = [
    record(ok(cancel(running)).request, { transaction }),
    record(running, { transaction }, context({ halted: true })),
    record(endAfterRestore(running, start).request, { transaction }),
    record(taken, { transaction }),
    record(running, { transaction }, late),
  ];
  assert.deepEqual(refusals.map(codeOf), ["request-over", "halted", "request-over", "execution-started", "expired"]);
});

test("a cancel says that nothing is committed only before the intent to commit", () => {
  const { request, effects } = ok(cancel(running));
  assert.match(request.says, /Nothing is committed.*Sequences that it moved stay moved/);
  assert.deepEqual([request.state, ...codes(effects)], ["cancelled", "write.failed", "request.cancelled"]);
  const ends = ["written", "unknown"].map((state) => ok(record(committing.request, { state })).request);
  for (const late of [committing.request, ...ends]) assert.equal(codeOf(cancel(late)), "execution-started");
});

test("after a restore, a write is neither approved again nor called rolled back", () => {
  assert.equal(mayAskAgain(asWrite(approved()), start), false);
  for (const request of [asWrite(approved()), running, committing.request])
    assert.equal(endAfterRestore(request, start).request.state, "unknown");
});

test("a server's answer counts only if nothing shows another run of it, and if a crash would show", () => {
  assert.equal(compareRuns(server, { ...server, walPosition: "2/1", systemId: null }), null);
  for (const key of Object.keys(server))
    assert.notEqual(compareRuns(server, { ...server, [key]: key === "walPosition" ? "0/FFFF" : "2" }), null, key);
  const unread = { ...server, statisticsResetAt: null };
  assert.notEqual(compareRuns(unread, unread), null);
});

test("an aborted COMMIT is a rollback, but not for the server of a foreign table, which commits first", async () => {
  const database = { entry: { name: "shop" }, findTransaction: async () => ({ kind: "aborted" }) };
  const store = { outputs: { get: async () => null } };
  const deps = { store, clock: { now: () => start }, systems: { instances: () => [{ database }] } };
  const watch = { mustLeave: new AbortController().signal };
  const write = { deps, watch, request: committing.request, step: { change, known: { transaction } } };
  const find = async (operation: string) => {
    const sql = { ...input, tables: [...tables, { name: "public.far", operation, isForeign: true }] };
    return (await findInterrupted({ ...write, sql })).kind;
  };
  assert.deepEqual([await find("select"), await find("update")], ["not-committed", "unknown"]);
});

test("Guarantee (execution): no batch is committed after a cancel, a halt, a restore or a takeover", () => {
  const changes = [{ ...change, input: { ...input, batches: { size: 10 } } }];
  const batch = { before: { changed: { total: 20 }, reached: ["heron"] }, after: {} };
  const { request, effects } = ok(record({ ...running, plan: { ...running.plan, changes } }, { batch }));
  assert.deepEqual([effects, ok(record(request, { batch })).request.execution.steps.length], [[], 1]);
  const late = context({ now: start + minute });
  const restored = endAfterRestore(request, start).request;
  const refusals = [
    record(ok(cancel(request)).request, { batch }),
    record(request, { batch }, context({ halted: true })),
    record(restored, { batch }),
    record(ok(step(request, { kind: "recovered", runner: "r2", leaseMs: minute }, late)).request, { batch }),
  ];
  assert.deepEqual(refusals.map(codeOf), ["request-over", "halted", "request-over", "execution-started"]);
  assert.match(`${restored.state} ${restored.says}`, /^unknown .*partly or fully done.*20 changed rows/);
  assert.doesNotMatch(JSON.stringify(restored), /heron/);
});

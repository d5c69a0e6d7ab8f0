// Tests how approved batches resume, take the rest of another request, and end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlChange } from "../../../src/changes/drafts/database.ts";
import { noSystems } from "../../../src/core/ports/systems.ts";
import { runInBatches } from "../../../src/features/databases/batch/run.ts";
import { held } from "../../approvals/fixtures.ts";
import { makePolicy, makeRule } from "../../approvals/make.ts";
import { shop } from "../../commands/databases/shop.ts";
import { halt, Stage, takeOver } from "../../dispatch/execute/stage.ts";

const sql = {
  text: "DELETE FROM orders",
  kind: "write",
  maxRows: 10,
  timeoutMs: 3_600_000,
  countable: true,
  tables: [{ name: "public.orders", operation: "delete" }],
  batches: { size: 5, plan: { table: "public.orders", key: ["id"], timeoutMs: 5_000, differences: [] } },
};
const policy = makePolicy([makeRule("shop", { databases: ["shop"] }, { kind: "allow" })]);

const position = { reached: ["5"], last: ["9"], ordering: "16400 1/23/0", ownRows: 5 };
const rest = { ...position, total: 5 };
const firstBatch = {
  ...position,
  count: 1,
  changed: { total: 5, tables: [] },
  warnings: 0,
  transaction: { id: "812" },
};
const lastBatch = { ...firstBatch, count: 2, reached: null };

async function toTheEnd(job) {
  await job.afterCommit(lastBatch);
  return { kind: "finished" };
}

async function stopAfterOne(job) {
  await job.afterCommit(firstBatch);
  return { kind: "rolled-back", cause: { kind: "refused", message: "A trigger changed a key." } };
}

/**
 * Claimed batches. `batches` plays the database, and `status` is its answer about an interrupted COMMIT.
 * The stage's `sent` lists what reached the database, and `saved` has the stored rests.
 */
function stage({ input, batches = toTheEnd, status = "committed" } = {}) {
  const database = {
    entry: shop,
    findTransaction: async () => ({ kind: status }),
    batches: {
      readStandbys: async () => [],
      run(job) {
        at.sent.push(`DELETE after ${(job.done ?? job.rest)?.reached ?? "none"}`);
        return batches(job);
      },
      async countMatching() {
        at.sent.push("count");
        return { kind: "counted", rows: 0 };
      },
    },
  };
  const change = { ...sqlChange(shop, { ...sql, ...input }, ""), identity: shop.url };
  const systems = { ...noSystems, instances: () => [{ database }] };
  const at = new Stage({ changes: [change], known: "intended", deps: { systems, policy: () => policy } });
  return Object.assign(at, { database, saved: addSavedRows(at.acting.deps.store) });
}

function addSavedRows(store) {
  const saved = new Map();
  store.savedRows = {
    get: async (id) => saved.get(id) ?? null,
    insert: async (rows) => saved.set(rows.request, rows),
    markUndone: async (id, undoneBy) => saved.set(id, { ...saved.get(id), undoneBy }),
  };
  store.outputs = { get: async () => null };
  store.transact = (work) => work(store);
  return saved;
}

function run({ acting, stored }, known) {
  const [change] = stored.plan.changes;
  const { signal } = new AbortController();
  const step = { index: 0, change, holder: held, known };
  const watch = { mustStop: signal, mustLeave: signal };
  return runInBatches({ deps: acting.deps, request: stored, sql: change.input, step, watch });
}

const resume = (at, batch) => run(at, { state: "intended", batch });

test("finished batches count the rows that still match, and leave no rest", async () => {
  const at = stage();
  const { kind, message } = await run(at);
  assert.match(message, /No row that this login can see still matches/);
  assert.deepEqual([kind, at.sent, at.saved.size], ["committed", ["DELETE after none", "count"], 0]);
});

test("stopped batches store their rest and offer it", async () => {
  const at = stage({ batches: stopAfterOne });
  const { kind, offer } = await run(at);
  assert.deepEqual(
    [kind, offer.label, at.saved.get(at.stored.id).rest],
    ["partly-committed", "Request the rest", rest],
  );
});

test("a replica that was taken over neither stores a rest nor says that the batches stopped", async () => {
  const batches = (job) => {
    takeOver(at);
    return stopAfterOne(job);
  };
  const at = stage({ batches });
  assert.deepEqual([await run(at), at.saved.size], [null, 0]);
});

test("interrupted batches go on after the last one that committed", async () => {
  const at = stage();
  const { kind } = await resume(at, { before: null, after: firstBatch });
  assert.deepEqual([kind, at.sent], ["committed", ["DELETE after 5", "count"]]);
});

test("interrupted batches of which none committed are not run again", async () => {
  const at = stage({ status: "aborted" });
  const { kind } = await resume(at, { before: null, after: firstBatch });
  assert.deepEqual([kind, at.sent], ["not-committed", []]);
});

test("interrupted batches do not go on once their rest is stored", async () => {
  const at = stage();
  at.saved.set(at.stored.id, { rest });
  const { kind, offer } = await resume(at, { before: null, after: firstBatch });
  assert.deepEqual([kind, offer.label, at.sent], ["partly-committed", "Request the rest", []]);
});

test("after a halt, a cancel or a change of address, finished batches send no query to count rows", async () => {
  const cancel = (at) => Object.assign(at.stored.execution, { stop: "Ann cancelled it." });
  const move = (at) => Object.assign(at.database, { entry: { ...shop, url: "postgres://other.invalid/shop" } });
  for (const event of [halt, cancel, move]) {
    const at = stage();
    event(at);
    const { kind, message } = await resume(at, { before: firstBatch, after: lastBatch });
    assert.deepEqual([kind, at.sent], ["committed", []]);
    assert.match(message, /has not counted the rows that still match/);
  }
});

const stoppedId = "r-hd7337p";

function stageRest(saved) {
  const at = stage({ input: { batches: { ...sql.batches, continues: { request: stoppedId, digest: "a" } } } });
  at.saved.set(stoppedId, { url: shop.url, expiresAt: at.now + 1, digest: "a", rest, undoneBy: null, ...saved });
  return at;
}

test("a request for a rest marks it as taken, and starts where the batches stopped", async () => {
  const at = stageRest({});
  await run(at);
  assert.deepEqual([at.sent, at.saved.get(stoppedId).undoneBy], [["DELETE after 5", "count"], at.stored.id]);
});

test("no batch runs for a rest that is not the approved one, or that another request has taken", async () => {
  for (const [saved, why] of [
    [{ digest: "b" }, /is not the approved one/],
    [{ undoneBy: "r-hd7337q" }, /was already continued by r-hd7337q/],
  ]) {
    const at = stageRest(saved);
    const { kind, message } = await run(at);
    assert.deepEqual([kind, at.sent], ["not-committed", []]);
    assert.match(message, why);
  }
});

test("the database's messages are passed on for free SQL, and not for a named write", async () => {
  const line = "NOTICE: deleted the order of Ann";
  const batches = (job) => {
    job.onReport({ notices: { warnings: 0, lines: [line] }, statements: [] });
    return toTheEnd(job);
  };
  assert.equal((await run(stage({ batches }))).notices.at(-1), line);

  const { kind, notices } = await run(stage({ batches, input: { name: "tidy" } }));
  assert.deepEqual([kind, notices], ["committed", undefined]);
});

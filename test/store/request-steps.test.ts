// Tests what the steps of a large running request write into SQLite, and that another process reads them.
import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { assertStored, largeId, recordStep, revise, startLarge } from "../contracts/request-steps.ts";
import { temporaryDirectory, temporaryStore } from "./samples.ts";

async function running(t: TestContext, changes = 30) {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  await startLarge(store, changes);
  const database = new DatabaseSync(join(directory, "store.db"));
  t.after(() => database.close());
  return { directory, store, database, rows: (sql: string) => database.prepare(sql).all() };
}

test("a step writes a row that does not grow, and neither writes nor parses the plan", async (t) => {
  const { store, rows } = await running(t);
  const before = rows("SELECT * FROM requests");

  const plans = new Set();
  for (let index = 0; index < 30; index += 1)
    plans.add((await store.transact((tx) => recordStep(tx, index, "written"))).plan);
  plans.add((await store.requests.get(largeId))?.plan);

  assert.equal(plans.size, 1);
  assert.deepEqual(rows("SELECT * FROM requests"), before);
  const sizes = rows("SELECT length(body) AS size FROM request_steps ORDER BY revision").map(({ size }) => size);
  assert.equal(sizes.length, 31);
  assert.equal(sizes[30], sizes[11]);
});

test("the next process finds every step, and the end leaves no row of them", async (t) => {
  const { directory, store, rows } = await running(t);
  await store.transact((tx) => recordStep(tx, 0, "written"));
  const last = await store.transact((tx) => recordStep(tx, 1, "intended"));
  await store.close();

  const next = await temporaryStore(t, { directory });
  await assertStored(next, last);
  await next.transact((tx) => revise(tx, () => ({ state: "failed" })));
  assert.deepEqual(rows("SELECT * FROM request_steps"), []);
});

test("a request whose steps are lost is not read as if it had written nothing", async (t) => {
  const { store, database } = await running(t);
  await store.transact((tx) => recordStep(tx, 0, "written"));
  database.exec("DELETE FROM request_steps");

  await assert.rejects(store.requests.get(largeId), /stored steps of r-0000001/);
  await assert.rejects(
    store.transact((tx) => tx.requests.get(largeId)),
    /stored steps of r-0000001/,
  );
});

test("what a plugin has learned in a step is not stored in the clear", async (t) => {
  const { store, rows } = await running(t);
  const { execution } = await store.transact((tx) => recordStep(tx, 0, "written"));
  const steps = execution.steps.map((step) => ({ ...step, learned: { ticket: "hunter2" } }));
  await store.transact((tx) => revise(tx, () => ({ execution: { ...execution, steps } })));

  await assertStored(store, await store.transact((tx) => recordStep(tx, 1, "intended")));
  assert.doesNotMatch(JSON.stringify([rows("SELECT * FROM request_steps"), rows("SELECT * FROM requests")]), /hunter2/);
});

/** Too many for the cache of small requests. */
const manyChanges = 200;

test("a reader adds the steps of another replica to the one plan that it has parsed", async (t) => {
  const { store, database } = await running(t, manyChanges);
  const first = await store.requests.get(largeId);
  const { steps: _, ...execution } = first.execution;
  const insert = database.prepare("INSERT INTO request_steps (request, revision, stamp, body) VALUES (?, ?, ?, ?)");

  for (let index = 0; index < 40; index += 1) {
    const revision = first.revision + index + 1;
    const change = { revision, says: "", execution, stepCount: index + 1, steps: [[index, { index }]] };
    insert.run(largeId, revision, `other-${index}`, JSON.stringify(change));
    if (index % 3 === 1) continue;

    const [found] = index % 3 === 0 ? [await store.requests.get(largeId)] : await store.requests.list({ limit: 1 });
    assert.ok(found.plan === first.plan);
    assert.equal(found.revision, revision);
    assert.deepEqual(
      found.execution.steps,
      Array.from({ length: index + 1 }, (_, at) => ({ index: at })),
    );
  }
});

test("no decrypted plan stays in memory for a request that this process no longer handles", async (t) => {
  const { store } = await running(t, manyChanges);
  setFlagsFromString("--expose-gc");
  const reads = [
    async () => (await store.requests.list({ limit: 1 }))[0],
    () => store.requests.get(largeId),
    () => store.transact((tx) => recordStep(tx, 0, "written")),
  ];

  for (const read of reads) {
    const plan = await read().then((request) => new WeakRef(request.plan));
    // The store may still hold the result of its last transaction.
    await store.transact((tx) => tx.settings.get("halted"));
    await setImmediate();
    // A plain collection may only finish one that began while the plan was in use.
    runInNewContext("gc")({ type: "major", execution: "sync", flavor: "last-resort" });
    assert.ok(plan.deref() === undefined, String(read));
  }
});

// Tests that the cache of parsed requests gives only what the database has.

import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { readKey } from "../../src/store/keys.ts";
import { toRequestColumns } from "../../src/store/request-body.ts";
import { random, sampleRequest, temporaryDirectory, temporaryStore } from "./samples.ts";

async function stored(t, request) {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  await store.transact((tx) => tx.requests.insert(request));
  return { directory, store, read: () => store.requests.get(request.id) };
}

test("readers share a parsed request, and none can change it for the others", async (t) => {
  const { store, read } = await stored(t, sampleRequest());
  const request = await read();
  assert.equal(await store.transact((tx) => tx.requests.get(request.id)), request);
  assert.equal((await store.requests.list({ limit: 1 }))[0], request);
  assert.throws(() => request.votes.push({}), /not extensible/);
  assert.throws(() => Object.assign(request.plan.changes[0].object, { name: "other" }), /read only/);
});

test("a row that changed is parsed again, even with the same revision", async (t) => {
  const { directory, read } = await stored(t, sampleRequest({ reason: "first" }));
  await read();
  const other = new DatabaseSync(join(directory, "store.db"));
  other.exec(`UPDATE requests SET body = replace(body, '"first"', '"other"')`);
  other.close();
  assert.equal((await read()).reason, "other");
});

test("what a rolled back transaction read of its own write is not read again", async (t) => {
  const request = sampleRequest({ reason: "first" });
  const { store, read } = await stored(t, request);
  const failed = store.transact(async (tx) => {
    await tx.requests.replace({ ...request, reason: "other", revision: request.revision + 1 }, request.revision);
    throw new Error(`read ${(await tx.requests.get(request.id)).reason}`);
  });
  await assert.rejects(failed, /read other/);
  assert.equal((await read()).reason, "first");
});

test("a large request is parsed once while it is in use, and is not kept in memory", async (t) => {
  const { store, read } = await stored(t, sampleRequest({ reason: "x".repeat(300_000) }));
  const use = async () => {
    const request = await read();
    assert.equal((await store.requests.list({ limit: 1 }))[0], request);
    assert.throws(() => Object.assign(request.plan.changes[0].object, { name: "other" }), /read only/);

    await store.transact((tx) => tx.requests.replace({ ...request, says: "other", revision: 2 }, 1));
    const next = await read();
    assert.equal(next.says, "other");
    assert.equal(next.plan, request.plan);
    return new WeakRef(next.plan);
  };
  const plan = await use();

  // The store may still hold the result of its last transaction.
  await store.transact((tx) => tx.settings.get("halted"));
  await setImmediate();
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")({ type: "major", execution: "sync", flavor: "last-resort" });
  assert.ok(plan.deref() === undefined);
});

test("a step that leaves the plan alone shares it, and any other plan is written and read anew", async (t) => {
  const { store, read } = await stored(t, sampleRequest({ reason: "first" }));
  const step = async (changed) => {
    const before = await read();
    const next = { ...before, ...changed, revision: before.revision + 1 };
    await store.transact((tx) => tx.requests.replace(next, before.revision));
    assert.deepEqual(await read(), next);
    return read();
  };
  const { plan } = await read();

  const samePlan = await step({ reason: '"}, "plan": {' });
  assert.equal(samePlan.plan, plan);
  assert.throws(() => samePlan.votes.push({}), /not extensible/);

  const otherPlan = await step({ plan: { ...plan, title: "Scale checkout in shop to 4" } });
  assert.equal(otherPlan.plan.title, "Scale checkout in shop to 4");
});

test("a plan that another process changed is read again, and is not written back as it was", async (t) => {
  const request = sampleRequest();
  const { directory, store, read } = await stored(t, request);
  await read();
  const keys = { key: readKey(directory, "requests.key"), random, tagKey: () => Buffer.alloc(32) };
  const { body, secret } = toRequestColumns({ ...request, plan: { ...request.plan, title: "Scale it to 4" } }, keys);
  const other = new DatabaseSync(join(directory, "store.db"));
  t.after(() => other.close());
  other.prepare("UPDATE requests SET body = ?, secret = ?").run(body, secret);

  const changed = await read();
  await store.transact((tx) => tx.requests.replace({ ...changed, revision: 2 }, 1));

  assert.equal((await read()).plan.title, "Scale it to 4");
  assert.equal(other.prepare("SELECT secret FROM requests").get().secret, secret, "a step encrypts no plan again");
});

// Runs the store contract on SQLite, plus tests that hold only for a single process.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { appendAudit } from "../../src/dispatch/append-audit.ts";
import { rowsIn } from "../cli/backup/installation.ts";
import { storeContract } from "../contracts/store.ts";
import { manualClock, sampleEvent, sampleMessage, temporaryDirectory, temporaryStore } from "./samples.ts";

storeContract("sqlite", (t, clock) => temporaryStore(t, { clock }));

test("what a dead process had in hand is taken over at once: nobody else has this store open", async (t) => {
  const alike = { directory: temporaryDirectory(t), clock: manualClock() };
  const before = await temporaryStore(t, alike);
  await before.transact((tx) => tx.outbox.put(sampleMessage({ key: "card" })));
  const [row] = await before.outbox.due(alike.clock.now(), 10);
  assert.ok(row);
  const until = alike.clock.now() + 25_000;
  assert.equal(await before.outbox.claim([row.id], until), "claimed");
  await before.close();
  const after = await temporaryStore(t, alike);
  assert.equal(await after.outbox.claim([row.id], until), "taken-over", "it may have been sent");
  assert.equal(await after.outbox.claim([row.id], until), "claimed");
});

test("of the unsent messages, only the line of an audit record is stored in the clear", async (t) => {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  await store.transact(async (tx) => {
    await appendAudit(tx, sampleEvent(), "C0AUDIT");
    await tx.outbox.put(sampleMessage({ lane: "audit" }));
  });
  const [line] = (await store.outbox.after(0, 1)).rows;
  assert.notDeepEqual(line?.message.parts ?? [], []);
  await store.close();

  const bodies = rowsIn(join(directory, "store.db"), "SELECT body FROM outbox ORDER BY id");
  assert.deepEqual(
    bodies.map(({ body }) => "encrypted" in JSON.parse(String(body))),
    [false, true],
  );
});

test("expired marks are deleted once a minute", async (t) => {
  const [directory, clock] = [temporaryDirectory(t), manualClock(0)];
  const store = await temporaryStore(t, { directory, clock });
  for (const at of [0, 60_000, 61_000]) {
    clock.set(at);
    await store.transact((tx) => tx.seen.mark(`at ${at}`, at + 10));
  }
  await store.close();

  const keys = rowsIn(join(directory, "store.db"), "SELECT key FROM seen ORDER BY until").map(({ key }) => key);
  assert.deepEqual(keys, ["at 60000", "at 61000"]);
});

// Tests that a bot started on the wrong one of two stores names the right one and starts no second history.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readCheckedAuditHead, type Stores } from "../../src/app/store-check.ts";
import type { AuditHead } from "../../src/store/backend.ts";
import { findMoveTarget, markMoved } from "../../src/store/moved.ts";
import { storedHead } from "../../src/store/offline.ts";
import { sampleEvent, silent, temporaryDirectory, temporaryStore } from "../store/samples.ts";

const where = "db.example.com:5432/countersign";

/** A data directory whose store holds that many records, and is closed. */
async function stopped(t: TestContext, records: number): Promise<string> {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  await store.transact(async (tx) => {
    for (let index = 0; index < records; index += 1) await tx.audit.append(sampleEvent());
  });
  await store.close();
  return directory;
}

/** As a database that holds such a log, and nothing of another one. */
function databaseWith(head: AuditHead | null, holds: readonly AuditHead[] = []): Stores["database"] {
  return { where, head: async () => head, holds: async ({ hash }) => holds.some((one) => one.hash === hash) };
}

function headOf(dataDirectory: string, database: Stores["database"]): Promise<AuditHead | null> {
  const config = { dataDirectory, database: { urlEnv: "DATABASE_URL" } as Stores["config"]["database"] };
  return readCheckedAuditHead({ config, database, log: silent });
}

test("without the database that the store was moved to, the refusal names it and the variable", async (t) => {
  const directory = await stopped(t, 3);
  assert.equal((await headOf(directory, null))?.size, 3);
  markMoved(directory, where);
  await assert.rejects(headOf(directory, null), (error: Error) => {
    assert.match(error.message, /is in db\.example\.com:5432\/countersign: set DATABASE_URL/);
    return true;
  });
  renameSync(join(directory, "store.db.moved"), join(directory, "store.db"));
  await assert.rejects(headOf(directory, null), /remove store\.moved/, "put back by half");
});

test("a store that an earlier version moved is known by what it left, and one that was put back is a store again", async (t) => {
  const directory = await stopped(t, 3);
  renameSync(join(directory, "store.db"), join(directory, "store.db.moved"));
  await assert.rejects(headOf(directory, null), /is in a PostgreSQL database/);
  renameSync(join(directory, "store.db.moved"), join(directory, "store.db"));
  assert.equal((await headOf(directory, null))?.size, 3);
});

test("what lay there before an earlier move stays, whatever has come beside it since", async (t) => {
  const directory = await stopped(t, 3);
  const aside = (name: string) => renameSync(join(directory, name), join(directory, "store.db"));
  renameSync(join(directory, "store.db"), join(directory, "store.db.moved"));
  // As an earlier version did that was started without the database.
  await (await temporaryStore(t, { directory })).close();
  const there = { size: 9, hash: "sha256:there" };
  assert.deepEqual(await headOf(directory, databaseWith(there)), there);
  assert.equal(findMoveTarget(directory), where);
  await assert.rejects(headOf(directory, null), /rename store\.db\.moved there to store\.db/);
  aside("store.db.moved");
  assert.equal(storedHead(directory)?.size, 3);

  // Moved a second time, with what has come since.
  markMoved(directory, where);
  const again = await temporaryStore(t, { directory });
  await again.transact((tx) => tx.audit.append(sampleEvent()));
  await again.close();
  markMoved(directory, where);
  await assert.rejects(headOf(directory, null), /rename store\.db\.moved-2 there to store\.db/);
  aside("store.db.moved");
  assert.equal(storedHead(directory)?.size, 3);
});

test("what a killed process had written last goes along, and nothing of it is left for the next store", async (t) => {
  const [killed, directory] = [temporaryDirectory(t), temporaryDirectory(t)];
  const store = await temporaryStore(t, { directory: killed });
  await store.transact((tx) => tx.audit.append(sampleEvent()));
  for (const name of ["store.db", "store.db-wal"]) copyFileSync(join(killed, name), join(directory, name));
  assert.equal(markMoved(directory, where), "store.db.moved");
  assert.deepEqual(readdirSync(directory).sort(), ["store.db.moved", "store.moved"]);
  renameSync(join(directory, "store.db.moved"), join(directory, "store.db"));
  assert.equal(storedHead(directory)?.size, 1);
});

test("an empty database beside a store that holds records is not begun: they are to be moved", async (t) => {
  const directory = await stopped(t, 105);
  await assert.rejects(headOf(directory, databaseWith(null)), (error: Error) => {
    assert.ok(error.message.startsWith(`${directory} holds 105 audit log entries, and the database ${where} is empty`));
    assert.match(error.message, /countersign migrate-to-postgres/);
    return true;
  });
  assert.equal(await headOf(await stopped(t, 0), databaseWith(null)), null, "an empty one hinders nothing");
  assert.equal(await headOf(temporaryDirectory(t), databaseWith(null)), null);
});

test("a history that began in a database is looked for there from then on, and another, empty one is not begun", async (t) => {
  const directory = temporaryDirectory(t);
  const head = { size: 9, hash: "sha256:there" };
  assert.equal(await headOf(directory, databaseWith(null)), null);
  assert.equal(findMoveTarget(directory), null, "nothing is there yet");
  assert.deepEqual(await headOf(directory, databaseWith(head)), head);
  await assert.rejects(
    headOf(directory, null),
    /is in db\.example\.com:5432\/countersign: set DATABASE_URL .* two empty directories/,
  );
  await assert.rejects(
    headOf(directory, databaseWith(null)),
    /but the database .* is empty: set the address of the right one/,
  );
});

test("a move that was cut off before its mark is finished; a database with another history is used, and the file stays", async (t) => {
  const [moved, other] = [await stopped(t, 4), await stopped(t, 5)];
  const head = storedHead(moved);
  assert.ok(head);
  const later = { size: 9, hash: "sha256:later" };
  assert.deepEqual(await headOf(moved, databaseWith(later, [head])), later);
  assert.equal(findMoveTarget(moved), where);
  assert.equal(existsSync(join(moved, "store.db")), false);
  assert.deepEqual(await headOf(other, databaseWith(later, [head])), later);
  assert.equal(findMoveTarget(other), null);
  assert.equal(storedHead(other)?.size, 5);
});

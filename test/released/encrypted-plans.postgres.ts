// Tests on PostgreSQL that the upgrade, and a new key, leave no old row in the tables' files.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { copyKeys, type Installation, installation } from "../cli/backup/installation.ts";
import { freshDatabase, sql, storeAt } from "../postgres/fresh.ts";
import { replaceKey } from "../store/key-changes.ts";
import { findInBackup, plantedStore, upgradeAndCompare } from "./encrypted-plans.ts";
import { type Release, releaseIn, releases } from "./releases.ts";

async function restoredStore(t: TestContext, release: Release): Promise<Installation> {
  const saved = plantedStore(t, release);
  const url = await freshDatabase(t);
  const open = (directory: string) => storeAt(t, url, { directory });
  const here = installation(t, { url, open, rows: (text) => sql(url, text) });
  copyKeys(saved, here);
  await here.ok("restore", await saved.backUp());
  return here;
}

/** Only a rewrite of a table gives it a new file. The server compresses long rows, so a search of the file would prove nothing. */
const readFiles = async (here: Installation): Promise<readonly unknown[]> =>
  Object.values(
    (await here.rows("SELECT pg_relation_filenode('requests') a, pg_relation_filenode('outbox') b"))[0] ?? {},
  );

async function assertNewFiles(here: Installation, before: readonly unknown[]): Promise<void> {
  const kept = (await readFiles(here)).filter((file) => before.includes(file));
  assert.deepEqual(kept, []);
}

for (const release of releases)
  test(`${release.name}: the upgrade encrypts its restored rows, and writes their tables anew`, async (t) => {
    const here = await restoredStore(t, release);
    assert.notDeepEqual(findInBackup(await here.backUp("old.backup")), []);
    const files = await readFiles(here);

    await upgradeAndCompare(here);
    assert.deepEqual(findInBackup(await here.backUp("new.backup")), []);
    await assertNewFiles(here, files);
  });

test("a start makes up for the vacuum that a process did not live to run", async (t) => {
  const here = await restoredStore(t, releaseIn("8f88b5e"));
  assert.match(await here.ok("migrate"), /applied 0030-encrypted-plans/);
  await here.rows("INSERT INTO settings VALUES ('vacuum-due', 'true')");
  const files = await readFiles(here);

  await (await here.open()).close();
  await assertNewFiles(here, files);
});

test("the upgrade waits until no replica runs", async (t) => {
  const here = await restoredStore(t, releaseIn("8f88b5e"));
  await here.rows(`INSERT INTO leases (name, holder, until) VALUES ('outbox', 'old', ${Date.now() + 3_600_000})`);
  await assert.rejects(here.open(), /Stop every replica/);

  await here.rows("DELETE FROM leases");
  await upgradeAndCompare(here);
});

test("a new key encrypts the plans again", async (t) => {
  const here = await restoredStore(t, releaseIn("8f88b5e"));
  await upgradeAndCompare(here);
  const files = await readFiles(here);
  replaceKey(here.data);

  await here.rows(`INSERT INTO leases (name, holder, until) VALUES ('outbox', 'old', ${Date.now() + 3_600_000})`);
  await assert.rejects(here.open(), /a replica with the old key still runs/);
  await here.rows("DELETE FROM leases");

  const store = await here.open();
  const waiting = await store.requests.list({ states: ["pending"], limit: 100 });
  assert.ok(waiting.length > 0 && waiting.every((request) => request.isUnreadable !== true));
  await assertNewFiles(here, files);
});

// Tests that other replicas, and a store that is restored from a backup, get the steps of a large running request.
import assert from "node:assert/strict";
import { test } from "node:test";
import { copyKeys, installation } from "../cli/backup/installation.ts";
import { runCli } from "../cli/capture.ts";
import { assertStored, recordStep, startLarge } from "../contracts/request-steps.ts";
import { freshDatabase, sql, storeAt } from "../postgres/fresh.ts";
import { temporaryDirectory } from "./samples.ts";

test("two replicas that record steps in turn each read the other's", async (t) => {
  const [url, directory] = [await freshDatabase(t), temporaryDirectory(t)];
  const replicas = [await storeAt(t, url, { directory }), await storeAt(t, url, { directory })];
  await startLarge(replicas[0]);

  for (let index = 0; index < 4; index += 1) {
    const recorded = await replicas[index % 2].transact((tx) => recordStep(tx, index, "written"));
    for (const replica of replicas) await assertStored(replica, recorded);
  }
});

test("the steps go from SQLite into PostgreSQL, by a restore and by the move", async (t) => {
  const here = installation(t);
  await here.live(1);
  const store = await here.open();
  await startLarge(store);
  const recorded = await store.transact((tx) => recordStep(tx, 0, "intended"));
  await store.close();

  const [restoredUrl, movedUrl] = [await freshDatabase(t), await freshDatabase(t)];
  const restored = installation(t, {
    url: restoredUrl,
    open: (directory) => storeAt(t, restoredUrl, { directory }),
    rows: (text) => sql(restoredUrl, text),
  });
  copyKeys(here, restored);
  await restored.ok("restore", await here.backUp());
  await assertStored(await restored.open(), recorded);

  const moved = await runCli(["migrate-to-postgres", "--config", here.config], { DATABASE_URL: movedUrl });
  assert.equal(moved.code, 0, moved.out + moved.err);
  await assertStored(await storeAt(t, movedUrl, { directory: here.data }), recorded);
});

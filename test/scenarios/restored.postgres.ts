// Tests a restore on PostgreSQL: replicas that start at once, and `countersign accept` from any data directory.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { findBot } from "../../src/app/server/control-client.ts";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { replicaFile, startReplica } from "../postgres/replicas.ts";
import { approve, idOf, oneApproval, requestChange, saysOf, sendCommand, waitForCardText } from "../support/chat.ts";
import { longPause } from "../support/pause.ts";
import { acceptAsPrinted } from "../support/restore.ts";
import { ana, ben, startTestEnv, writesOf } from "../support/test-env.ts";

test("two replicas reset a restored database once, and one acceptance counts for both", async (t) => {
  const databaseUrl = await freshDatabase(t);
  const testEnv = await startTestEnv(t, { databaseUrl });
  const first = await startReplica(testEnv, databaseUrl, "data");
  await testEnv.slack.waitForConnections(1);
  const card = await requestChange(testEnv, ana, "scale shop/search 3 because of load");
  await first.bot.stop();
  const restored = { id: "5d41402abc4b", at: 2, takenAt: 1, entries: 1, head: "" };
  await sql(databaseUrl, `INSERT INTO settings (name, value) VALUES ('restored', '${JSON.stringify(restored)}')`);
  rmSync(join(testEnv.directory, "checkpoints"), { recursive: true });

  // The maintenance pod's data directory goes with the pod.
  writeFileSync(testEnv.configFile, oneApproval(readFileSync(testEnv.configFile, "utf8")));
  const inDirectory = (name: string) => ({ ...testEnv, configFile: replicaFile(testEnv, name) });
  assert.match(await acceptAsPrinted(inDirectory("maintenance"), "policy"), /^Accepted/);
  rmSync(join(testEnv.directory, "maintenance"), { recursive: true });

  const replicas = await Promise.all(["one", "two"].map((name) => startReplica(testEnv, databaseUrl, name)));
  t.after(() => Promise.all(replicas.map(({ bot }) => bot.stop())));
  await testEnv.slack.waitForConnections(2);
  assert.match(await sendCommand(testEnv, ana, "restart checkout because it hangs"), /the store was restored/);
  assert.match(await acceptAsPrinted(inDirectory("one"), "restore"), /^Accepted/);
  const isStopped = async () => (await findBot(join(testEnv.directory, "two")))?.status.changesStopped.length !== 0;
  while (await isStopped()) await longPause();
  await testEnv.card((one) => one.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(one));
  const next = await requestChange(testEnv, ana, "scale shop/cart 5 because of load");
  await approve(testEnv, ben, next);
  await waitForCardText(testEnv, next, /is done and verified/);
  await Promise.all(replicas.map(({ bot }) => bot.stop()));
  const codes = ["store.restored", "request.replanned", "restore.accepted"];
  const logged = await sql(databaseUrl, "SELECT code FROM audit ORDER BY seq");
  assert.deepEqual(
    logged.map(({ code }) => String(code)).filter((code) => codes.includes(code)),
    codes,
  );
  assert.equal(writesOf(testEnv.cluster).length, 1);
});

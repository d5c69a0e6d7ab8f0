// Tests a start on a full disk: the bot reads, writes nothing, and makes the start's writes once there is room.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { migrations } from "../../src/store/migrations/index.ts";
import { storedHead, storedLines } from "../../src/store/offline.ts";
import { approve, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { breakStore, fixStore } from "../support/failing-store.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ana, ben, startTestEnv, writesOf } from "../support/test-env.ts";

const mib = 1024 * 1024;
const cause = /can't use its database \(only 3 MiB free under .*, but 64 MiB are needed/;

/** Takes back a migration that only adds tables, and what is stored of Slack, as before an upgrade. */
function dropWebTables(file: string): void {
  const database = new DatabaseSync(file);
  const { name, statements } = migrations.find((migration) => migration.name === "0026-web-page");
  for (const [, table] of statements.join("\n").matchAll(/CREATE TABLE (\w+)/g)) database.exec(`DROP TABLE ${table}`);
  database.prepare("DELETE FROM migrations WHERE name = ?").run(name);
  database.exec("DELETE FROM settings WHERE name IN ('channel-ids', 'slack-workspace')");
  database.close();
}

test("a start on a full disk", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const directory = join(testEnv.directory, "data");
  const file = join(directory, "store.db");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const card = await requestChange(testEnv, ana, "restart cart because it hangs");
  await testEnv.idle();
  await testEnv.stopBot();
  const entries = storedHead(directory).size;
  dropWebTables(file);
  const bytes = readFileSync(file);

  let freeBytes = 3 * mib;
  const started = Promise.withResolvers<void>();
  const info = (message: string): void => {
    if (message === "countersign is listening" && freeBytes > 64 * mib) started.resolve();
  };
  const log = { info, debug: () => undefined, warn: () => undefined, error: () => undefined };
  const bot = await testEnv.startBot({ clock, log, freeBytesOf: () => freeBytes });

  await t.test("answers reads, also before an upgrade of its tables", async () => {
    assert.match(await sendCommand(testEnv, ana, "get pods"), /checkout-/);
    assert.match(await sendCommand(testEnv, ana, "approvals"), /Restart cart/);
  });

  await t.test("Guarantee (audit): A bot that could not record its start changes nothing, and says why", async () => {
    for (const line of ["scale cart 3 because it is slow", "halt because it loops"])
      assert.match(await sendCommand(testEnv, ana, line), cause, line);
    assert.match(await (await fetch(`http://127.0.0.1:${bot.operationsPort}/readyz`)).text(), cause);
    assert.deepEqual(writesOf(testEnv.cluster), []);
    assert.equal(storedHead(directory).size, entries);
    assert.ok(readFileSync(file).equals(bytes));
  });

  await t.test("goes on by itself once there is room, and records its start first", async () => {
    freeBytes = 1024 * mib;
    clock.expire(5_000);
    await started.promise;
    await testEnv.slack.waitForConnections(1);
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done/);
    assert.equal(JSON.parse([...storedLines(directory)][entries]).code, "bot.started");
    await testEnv.stopBot();
  });

  await t.test("is read-only too if its own writes take the last of the room", async () => {
    t.after(fixStore);
    breakStore("full", "bot.started");
    await assert.rejects(testEnv.startBot({ clock }), /disk is full/, "with room, the failure has another cause");

    const measured = [1024 * mib];
    await testEnv.startBot({ clock, freeBytesOf: () => measured.pop() ?? 3 * mib });
    assert.match(await sendCommand(testEnv, ana, "scale cart 3 because it is slow"), cause);
  });
});

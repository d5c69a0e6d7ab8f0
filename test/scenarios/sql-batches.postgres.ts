// Tests writes in batches with the whole bot on the real PostgreSQL: what stops them, and what their cards then say.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { eventually } from "../faults/history/fleet.ts";
import { atPort, createDatabase, onStandby, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { startProxy } from "../postgres/proxy.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withBatches } from "../support/sql-batches.ts";
import { currentText, hasEnded, isWaitingForLock, readValue, untilTrue, withoutTls } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TABLE users (name text PRIMARY KEY, n int NOT NULL DEFAULT 0);
  INSERT INTO users SELECT 'heron' || id FROM generate_series(11, 60) id; ANALYZE users;
  CREATE TABLE flags AS SELECT false AS is_on`,
);
const bump = "sql shop --batch 10 --max-rows 50 -- UPDATE users SET n = n + 1";
const twoBatches =
  /Partly done\. Committed 2 batches\. It changed 20 rows in public\.users \(20 updated\).*starts over/;

test("writes in batches", async (t) => {
  const proxy = await startProxy(t, shop.adminUrl);
  const config = withBatches(withoutTls(atPort(shop, new URL(proxy.url).port)));
  const testEnv = await startTestEnv(t, { config, slack: { limits: "off" } });
  const { slack, configFile } = testEnv;
  await testEnv.startBot({ pace: noRateLimit });
  const holder = await openClient(t, shop.appUrl);
  const say = (text: string) => sendCommand(testEnv, ana, text);
  const untilShown = (card, wanted: RegExp) =>
    slack
      .waitUntil(() => wanted.exec(currentText(testEnv, card)) ?? undefined, `${wanted}`, 60_000)
      .catch(() => assert.match(currentText(testEnv, card), wanted));
  const start = async (command: string) => {
    const card = await requestChange(testEnv, ana, command);
    await approve(testEnv, ben, card);
    return card;
  };
  /** Also checks that exactly this many rows changed, each once. */
  const expectEnd = async (card, rows: number, ...wanted: readonly RegExp[]) => {
    await eventually("its end", () => hasEnded(currentText(testEnv, card)));
    await holder.query("ROLLBACK");
    const changed = await readValue(shop, "SELECT count(*) FILTER (WHERE n = 1) || ' ' || sum(n) FROM users");
    await sql(shop.appUrl, "UPDATE users SET n = 0");
    for (const one of wanted) assert.match(currentText(testEnv, card), one);
    assert.doesNotMatch(currentText(testEnv, card), /nothing (was|is) /i);
    assert.equal(changed, `${rows} ${rows}`);
  };
  const holdThirdBatch = async () => {
    await holder.query("BEGIN; SELECT FROM users WHERE name = 'heron35' FOR UPDATE");
    const card = await start(bump);
    await untilTrue(shop, isWaitingForLock).catch(() => assert.fail(currentText(testEnv, card)));
    return card;
  };
  let whole = "";

  await t.test("the card names the key, what a stop leaves, and what differs from one statement", async () => {
    const card = await requestChange(testEnv, ana, `${bump} WHERE now() > '2020-01-01'`);
    for (const wanted of [/A stop leaves it partly done/, /by \(name\)/, /now\(\), is later in each batch/])
      assert.match(messageText(card), wanted);
    whole = idOf(card);
    await approve(testEnv, ben, card);
    await expectEnd(card, 50, /is done.*Committed 5 batches\. It changed 50 rows/s);
  });

  await t.test("flags that don't go with batches are refused", async () => {
    assert.match(await say(bump.replace("--max-rows 50", "")), /--batch needs --max-rows/);
    assert.match(await say(bump.replace("--max-rows", "--rows")), /--rows can't go with --batch/);
    assert.match(await say(`${bump}; DELETE FROM flags`), /exactly one UPDATE or DELETE/);
  });

  await t.test("it stops before the batch that would pass the total, and offers the rest", async () => {
    await expectEnd(
      await start(bump.replace("50", "29")),
      20,
      twoBatches,
      /above the bound of 29 rows.*--continue r-/s,
    );
  });

  await t.test("no row changes twice when a statement, a COMMIT or its answer is lost", async () => {
    for (const when of ["during", "before", "after"] as const) {
      const card = await holdThirdBatch();
      if (when === "during") proxy.cut();
      else proxy.cutAt("*/ COMMIT", when);
      await holder.query("ROLLBACK");
      await expectEnd(card, 50, /is done.*Committed 5 batches\. It changed 50 rows/s);
    }
  });

  await t.test("an urgent write does not wait for batches, and no batch commits after a cancel", async () => {
    const card = await holdThirdBatch();
    await untilShown(card, /rows changed in \d batch(es)?, about \d0% of the table.*Stop the batches/s);
    await untilShown(await start("sql shop --max-rows 1 -- UPDATE flags SET is_on = true"), /is done/);
    assert.match(await say(`cancel ${idOf(card)}`), /being stopped\. Committed batches stay/);
    await holder.query("ROLLBACK");
    await expectEnd(card, 20, twoBatches, /cancelled by ana/);
  });

  await t.test("a halt stops batches, and the card says how much was done", async () => {
    const card = await holdThirdBatch();
    await say("halt because something is wrong");
    await expectEnd(card, 20, twoBatches, /halted/);
    await say("unhalt because all is well");
    await testEnv.idle();
  });

  await t.test("batches wait for a standby that lags", async (t) => {
    const standby = await onStandby(t, shop);
    await sql(standby.adminUrl, "ALTER SYSTEM SET wal_receiver_status_interval = '1s'");
    await sql(standby.adminUrl, "SELECT pg_reload_conf(), pg_wal_replay_pause()");
    await sql(shop.appUrl, "UPDATE users SET n = 0");
    await untilTrue(shop, "(SELECT replay_lag > '1.1s' FROM pg_stat_replication)");
    const card = await start(bump);
    await untilShown(card, /Waiting for a standby/);
    assert.equal(await readValue(shop, "SELECT sum(n) FROM users"), "0");
    await sql(standby.adminUrl, "SELECT pg_wal_replay_resume()");
    await expectEnd(card, 50, /is done/);
    await sql(shop.adminUrl, `REVOKE pg_monitor FROM ${shop.users.monitor}`);
    await expectEnd(await start(bump), 50, /could not see the lag/);
  });

  await t.test("a policy that no longer permits batches stops them", async () => {
    const card = await holdThirdBatch();
    const before = readFileSync(configFile, "utf8");
    const apply = async (text: string) => {
      writeFileSync(configFile, text);
      await untilShown(await start("policy apply because of the load"), /is done/);
    };
    await apply(before.replace("risks: batches", "risks: no-where"));
    await holder.query("ROLLBACK");
    await expectEnd(card, 20, twoBatches, /You may not/);
    await apply(before);
  });

  await t.test("a freeze stops batches", async () => {
    const card = await holdThirdBatch();
    await say("freeze production for 1h because of the sale");
    await expectEnd(card, 20, twoBatches, /frozen/);
  });

  await testEnv.stopBot();
  const records = await testEnv.records();
  const writes = records.filter(({ request, code }) => request === whole && code.startsWith("write."));
  assert.deepEqual(
    writes.map(({ code, details }) => [code, details.batchKey]),
    [
      ["write.intended", ["name"]],
      ["write.done", undefined],
    ],
  );
  const channels = ["#general", "#platform-approvals", "#countersign-audit"].map((name) => slack.messages(name));
  assert.doesNotMatch(JSON.stringify([channels, records]), /heron/);
  assert.deepEqual(testEnv.faults, []);
});

// Tests maintenance with the whole bot on the real PostgreSQL: its card, its results, and what stops it.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { eventually } from "../faults/history/fleet.ts";
import { openClient, startDatabaseServer, throughPgbouncer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { createMaintained, indexState, withMaintenance } from "../support/sql-maintenance.ts";
import { currentText, hasEnded, isWaitingForLock, readValue, untilTrue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after }, ["autovacuum=off", "timezone=Asia/Tokyo"]);
const tables = `CREATE TABLE orders (id int PRIMARY KEY, n int DEFAULT 0, email text DEFAULT 'heron', at timestamptz);
  INSERT INTO orders SELECT generate_series(1, 3);
  CREATE TABLE events (id int PRIMARY KEY) PARTITION BY RANGE (id);
  CREATE TABLE "Events 1" PARTITION OF events DEFAULT`;
const shop = await createMaintained(server, "shop", tables);
const pooled = await throughPgbouncer({ after }, await createMaintained(server, "pooled", tables));
const owned = await createMaintained(server, "owned", tables);
await sql(
  owned.adminUrl,
  "REVOKE owned_app FROM owned_write; ALTER ROLE owned_write NOINHERIT; GRANT owned_app TO owned_write",
);

test("maintenance", async (t) => {
  const asOwner = { ...owned, entry: { ...owned.entry, owner: "owned_app", timeZone: "America/Lima" } };
  const withoutRight = { ...owned, entry: { ...owned.entry, name: "plain" } };
  const pooledOwner = { ...pooled, entry: { ...pooled.entry, name: "pooled-owner", owner: "pooled_app" } };
  const config = withMaintenance(shop, pooled, asOwner, withoutRight, pooledOwner);
  const testEnv = await startTestEnv(t, { config, slack: { limits: "off" } });
  const bot = await testEnv.startBot({ pace: noRateLimit });
  const holder = await openClient(t, shop.appUrl);
  const say = (text: string) => sendCommand(testEnv, ana, text);
  const start = async (text: string, where = "shop") => {
    const card = await requestChange(testEnv, ana, `sql ${where} -- ${text}`);
    await approve(testEnv, ben, card);
    return card;
  };
  const end = async (card) => {
    await eventually("its end", () => hasEnded(currentText(testEnv, card)));
    return currentText(testEnv, card);
  };
  const run = async (text: string, where?: string) => end(await start(text, where));
  const startBlocked = async (index: string, where?: string) => {
    await holder.query("BEGIN; UPDATE orders SET n = 1 WHERE id = 1");
    const card = await start(`CREATE INDEX CONCURRENTLY ${index} ON orders (n)`, where);
    await untilTrue(shop, isWaitingForLock);
    return card;
  };
  t.afterEach(() => holder.query("ROLLBACK"));

  await t.test("an index shows its phase and its blocker, and keeps no write waiting", async () => {
    const card = await startBlocked("by_n");
    const waits = `waiting for writers before build. It waits for session ${holder.processID} of shop_app`;
    await eventually("the blocker", () => currentText(testEnv, card).includes(waits));
    assert.match(await run("UPDATE orders SET n = 2 WHERE id = 2", "shop --max-rows 1"), /is done/);
    await holder.query("ROLLBACK");
    assert.match(await end(card), /is done.*shows public.by_n as built and valid/s);
  });

  await t.test("each kind ends with what the catalog shows", async () => {
    for (const [text, expected] of [
      ["CREATE INDEX CONCURRENTLY IF NOT EXISTS by_n ON orders (id)", /nothing was built/],
      ["SET lock_timeout = '5min'; REINDEX INDEX CONCURRENTLY by_n", /shows public.by_n as rebuilt/],
      ["DROP INDEX CONCURRENTLY by_n", /shows public.by_n as dropped/],
      ["DROP INDEX CONCURRENTLY IF EXISTS by_n", /nothing was dropped/],
      ["CREATE INDEX CONCURRENTLY ON orders (at)", /shows public.orders_at_idx as built/],
      ["REINDEX SCHEMA CONCURRENTLY public", /orders_pkey.* as rebuilt/],
      ["REINDEX TABLE events", /shows public."Events 1_pkey" as rebuilt/],
      ["ANALYZE events", /shows public."Events 1" as analyzed/],
      ["VACUUM ANALYZE", /as vacuumed. Warning: the database sent/],
      ["VACUUM FULL orders", /shows public.orders as vacuumed/],
    ] as const) {
      const ended = await run(text);
      assert.match(ended, /is done/);
      assert.match(ended, expected);
    }
    assert.match(await say("sql shop --dry-run -- VACUUM FULL orders"), /orders.*blocks all reads and writes/);
  });

  await t.test("a failed index is named without its values, and IF NOT EXISTS does not hide it", async () => {
    const unique = "CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS by_email ON orders (email)";
    const card = await start(unique);
    const text = await end(card);
    assert.match(text, /failed.*Left invalid: public.by_email/s);
    assert.doesNotMatch(text, /heron/);
    assert.match(JSON.stringify(testEnv.slack.messages(card.channel)), /Drop the invalid index/);
    assert.match(await say(`sql shop -- ${unique}`), /is invalid.*DROP INDEX CONCURRENTLY public.by_email/s);
    assert.match(await say(`sql shop -- ${unique.replace(" CONCURRENTLY", "")}`), /is invalid/);
    assert.match(await run("REINDEX TABLE CONCURRENTLY orders"), /failed.*does not show public.by_email as rebuilt/s);
    await run("DROP INDEX CONCURRENTLY public.by_email");
    assert.equal(await indexState(shop, "by_email"), "absent");
  });

  await t.test("a table that VACUUM skips is no success", async () => {
    await holder.query("BEGIN; LOCK orders");
    assert.match(await run("VACUUM (SKIP_LOCKED) orders"), /failed.*not show public.orders as vacuumed. Warning/s);
  });

  await t.test("what can't work is refused before anybody is asked", async () => {
    for (const [line, expected] of [
      ["shop -- BEGIN; VACUUM orders; COMMIT", /without BEGIN/],
      ["shop -- VACUUM ordres", /ordres/],
      ["shop -- VACUUM orders; ANALYZE events", /request of its own/],
      ["shop -- CREATE INDEX CONCURRENTLY i ON events (id)", /partitioned/],
      ["shop -- CREATE INDEX CONCURRENTLY IF NOT EXISTS events ON orders (id)", /is taken/],
      ["shop -- DROP INDEX CONCURRENTLY orders_pkey", /constraint needs it/],
      ["shop --timeout 13h -- VACUUM orders", /takes a --timeout/],
      ["shop --timeout 1h -- REINDEX TABLE orders", /takes a --timeout/],
      ["plain -- VACUUM orders", /does not own it/],
      ["pooled -- VACUUM FULL orders", /lock_timeout.*pooler/],
      ["pooled-owner -- VACUUM orders", /role.*pooler/],
    ] as const)
      assert.match(await say(`sql ${line}`), expected);
  });

  await t.test("it runs as the owner, and in the plan's zone", async () => {
    assert.match(
      await run("CREATE INDEX CONCURRENTLY late ON orders (id) WHERE at > '2026-03-05'", "owned"),
      /is done/,
    );
    assert.match(await readValue(owned, "SELECT pg_get_indexdef('late'::regclass)"), /2026-03-05 14:00:00\+09/);
  });

  await t.test("behind PgBouncer it is seen and stopped, and ANALYZE runs in a transaction", async (t) => {
    assert.match(await run("CREATE INDEX CONCURRENTLY by_n ON orders (n)", "pooled"), /is done.*built and valid/s);
    assert.match(await run("ANALYZE orders", "pooled"), /is done.*Committed/s);
    await (await openClient(t, pooled.appUrl)).query("BEGIN; DELETE FROM orders");
    const card = await start("REINDEX TABLE CONCURRENTLY orders", "pooled");
    await eventually("the blocker", () => currentText(testEnv, card).includes("of pooled_app"));
    assert.match(await say(`cancel ${idOf(card)}`), /being stopped/);
    assert.match(await end(card), /cancelled by ana.*Left invalid: .*by_n_ccnew.*Only a superuser/s);
  });

  await t.test("it stops at its time limit", async () => {
    assert.match(
      await end(await startBlocked("slow", "shop --timeout 2s")),
      /not finish in time.*invalid: public.slow/s,
    );
  });

  await t.test("it goes on while the bot restarts, and a halt then stops it", async () => {
    const card = await startBlocked("halted");
    await bot.stop();
    assert.equal(await readValue(shop, `SELECT ${isWaitingForLock}`), "true");
    await testEnv.startBot({ pace: noRateLimit });
    await say("halt because the disks are slow");
    assert.match(await end(card), /halted.*Left invalid: public.halted/s);
    assert.equal(await readValue(shop, `SELECT ${isWaitingForLock}`), "false");
    await say("unhalt because they are fine");
    await testEnv.idle();
  });

  await t.test("a freeze stops it", async () => {
    const card = await startBlocked("stopped");
    await say("freeze production for 1h because of the sale");
    assert.match(await end(card), /frozen.*Left invalid: public.stopped/s);
  });
});

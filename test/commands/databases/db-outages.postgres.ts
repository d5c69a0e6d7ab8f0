// Stages outages on a real PostgreSQL, with a standby and through PgBouncer, and tests that each is named rightly.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import {
  createDatabase,
  onStandby,
  openClient,
  startDatabaseServer,
  throughPgbouncer,
} from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { dataIn } from "../../postgres/server.ts";
import { openDatabase } from "../../support/databases.ts";
import { examine, openSession, tables, until } from "./db-stage.ts";

const settings = ["max_connections=16", "max_prepared_transactions=2", "autovacuum_naptime=1"];
const server = await startDatabaseServer({ after }, settings);
const shop = await createDatabase(server, "shop", tables);
await sql(shop.adminUrl, "GRANT ALL ON SCHEMA public TO shop_app");
const admin = (text: string) => sql(shop.adminUrl, text);
const atOnce = { lockWaitMs: 0, passingBlockerMs: 0 };
const program = (name: string) => join(dirname(server.place.programs.postgres), name);
const run = promisify(execFile);

test("a chain of row locks is traced to its idle root, also through PgBouncer", async (t) => {
  const root = await openSession(t, shop, "BEGIN; UPDATE orders SET note = 'a' WHERE id = 1");
  const middle = await openSession(t, shop, "BEGIN; UPDATE orders SET note = 'b' WHERE id = 2");
  await middle.start("UPDATE orders SET note = 'b' WHERE id = 1");
  await (await openSession(t, shop)).start("UPDATE orders SET note = 'c' WHERE id = 2");
  for (const database of [shop, await throughPgbouncer(t, shop)]) {
    const { titles, culprits, problems, state } = await examine(database, { ...atOnce, idleTransactionMs: 0 });
    assert.deepEqual(titles, ["outage: 2 sessions wait for a lock"]);
    assert.match(
      state.unseen.join(),
      database === shop ? /^$/ : /^All 3 connections of user “shop_app” are busy.*POOLS\.$/,
    );
    assert.deepEqual(culprits, [[root.pid, "kill-session"]]);
    assert.match(problems[0].details[0], /on public\.orders/);
  }
  assert.deepEqual((await examine(shop, { lockWaitMs: 1e9 })).titles, []);
  assert.equal((await examine(shop, { lockWaitMs: 1e9, oldBlockerMs: 0 })).titles.length, 1);
});

test("a queue behind DDL offers to cancel the DDL first", async (t) => {
  const [reader, migration] = [await openSession(t, shop, "BEGIN; SELECT FROM orders"), await openSession(t, shop)];
  await reader.start("SELECT pg_sleep(600)", "PgSleep");
  await migration.start("ALTER TABLE orders ALTER note SET STATISTICS 5, ALTER note DROP NOT NULL");
  await (await openSession(t, shop)).start("SELECT FROM orders");
  assert.deepEqual((await examine(shop, atOnce)).culprits, [
    [migration.pid, "cancel-query"],
    [reader.pid, "cancel-query", "kill-session"],
  ]);
});

test("a prepared transaction is named when it is left open and when it blocks, and never by its gid", async (t) => {
  await sql(shop.appUrl, "BEGIN; LOCK orders; PREPARE TRANSACTION 'MARKED'");
  t.after(() => admin("ROLLBACK PREPARED 'MARKED'"));
  assert.deepEqual((await examine(shop, { idleTransactionMs: 0 })).titles, [
    "warning: 1 prepared transaction was left open",
  ]);
  await (await openSession(t, shop)).start("SELECT FROM orders");
  const found = await examine(shop, { ...atOnce, idleTransactionMs: 0 });
  assert.deepEqual(found.titles, ["outage: 1 session waits for a lock"]);
  assert.match(found.problems[0].details.join(), /the prepared transaction \d+ of user “shop_app”/);
  assert.doesNotMatch(JSON.stringify(found), /MARKED/);
});

test("an autovacuum that blocks is named, and gets no button", async (t) => {
  const slowly = "autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1, fillfactor = 10";
  await admin(`CREATE TABLE big (n int) WITH (${slowly}); INSERT INTO big SELECT generate_series(1, 20000)`);
  await until(shop.adminUrl, "EXISTS (SELECT FROM pg_locks WHERE relation = 'big'::regclass AND mode ~ 'ShareUpdate')");
  // It gives way only after the waiter's deadlock_timeout.
  await (await openSession(t, shop, "SET deadlock_timeout = '1h'", shop.adminUrl)).start("DROP TABLE big");
  t.after(() => admin("DROP TABLE big"));
  const [culprit] = (await examine(shop, atOnce)).problems[0].culprits ?? [];
  assert.deepEqual([culprit.session.kind, culprit.stops], ["autovacuum", []]);
});

test("a wait for an advisory lock, and a transaction left open, are warnings", async (t) => {
  const leader = await openSession(t, shop, "SELECT pg_advisory_lock(1)");
  await (await openSession(t, shop)).start("SELECT pg_advisory_lock(1)");
  const forgotten = await openSession(t, shop, "BEGIN; SELECT FROM orders");
  const { titles, culprits, problems } = await examine(shop, { ...atOnce, idleTransactionMs: 0 });
  assert.match(problems[0].next, /on purpose.*Act only if they hang/);
  assert.deepEqual(titles, ["warning: 1 session waits for an advisory lock", "warning: 1 transaction was left open"]);
  assert.deepEqual(
    culprits,
    [leader, forgotten].map(({ pid }) => [pid, "kill-session"]),
  );
});

test("a transaction that still works is not called left open, and the advice is to ask first", async (t) => {
  await (await openSession(t, shop, "BEGIN")).start("SELECT pg_sleep(600)", "PgSleep");
  const { titles, problems } = await examine(shop, { idleTransactionMs: 0, longTransactionMs: 0 });
  assert.deepEqual(titles, ["warning: 1 transaction has run for over 0s"]);
  assert.match(problems[0].next, /may be a backup.*Ask its owner/);
});

test("where transactions are serializable and deferrable, the bot does not wait for an open one", async (t) => {
  const set = (setting: string) => `ALTER DATABASE shop SET default_transaction_${setting};`;
  await admin(set("isolation = serializable") + set("deferrable = on"));
  t.after(() => admin("ALTER DATABASE shop RESET ALL"));
  await openSession(t, shop, "BEGIN; UPDATE orders SET note = 'open'");
  const { titles, state } = await examine(shop, { idleTransactionMs: 0 });
  assert.deepEqual([titles, state.unseen], [["warning: 1 transaction was left open"], []]);
});

test("connections near the limit of a role, the database and the server, and then too many clients", async (t) => {
  const open = async (count: number) => {
    for (let index = 0; index < count; index += 1) await openSession(t, shop);
  };
  await open(3);
  for (const [owner, limit, title] of [
    ["ROLE shop_app", 3, "outage: a user has 3 of 3 connections in use"],
    ["DATABASE shop", 4, "outage: the database has 4 of 4 connections in use"],
  ]) {
    await admin(`ALTER ${owner} CONNECTION LIMIT ${limit}`);
    const { titles } = await examine(shop).finally(() => admin(`ALTER ${owner} CONNECTION LIMIT -1`));
    assert.deepEqual(titles, [title]);
  }
  await open(8);
  assert.deepEqual((await examine(shop)).titles, ["warning: the server has 12 of 13 connections in use"]);
  await open(2);
  assert.equal((await openDatabase(shop.entry).database.monitor.readState()).step, "too-many-clients");
});

test("a database that has become read-only is told from a login that is", async () => {
  for (const [owner, titles, unseen] of [
    ["DATABASE shop", ["outage: it is read-only, because default_transaction_read_only is on"], 0],
    ["ROLE shop_monitor", [], 1],
  ]) {
    await sql(server.url, `ALTER ${owner} SET default_transaction_read_only = on`);
    const found = await examine(shop).finally(() => sql(server.url, `ALTER ${owner} RESET ALL`));
    assert.deepEqual([found.titles, found.state.unseen.length], [titles, unseen]);
  }
});

test("what the login can't see is said, and the rest is still read", async (t) => {
  await admin("REVOKE pg_monitor FROM shop_monitor; REVOKE SELECT ON pg_replication_slots FROM PUBLIC");
  t.after(() => admin("GRANT pg_monitor TO shop_monitor; GRANT SELECT ON pg_replication_slots TO PUBLIC"));
  await openSession(t, shop, "BEGIN; LOCK orders");
  await (await openSession(t, shop)).start("SELECT FROM orders");
  const { state, titles } = await examine(shop, atOnce);
  assert.match(state.unseen.join("\n"), /grant it pg_monitor\.\n.*replication slots: its login lacks the right\.$/);
  assert.deepEqual([titles, state.idAges?.length], [["outage: 1 session waits for a lock"], 2]);
});

test("a busy, healthy database raises no alarm", async (t) => {
  await run(program("pgbench"), ["-i", "-I", "dtp", shop.appUrl]);
  await admin(`INSERT INTO pgbench_branches VALUES (1, 0); INSERT INTO pgbench_accounts VALUES (1, 1, 0)`);
  const bench = spawn(program("pgbench"), ["-n", "-c", "8", "-T", "120", shop.appUrl], { stdio: "ignore" });
  t.after(async () => {
    bench.kill();
    await once(bench, "exit");
  });
  await until(shop.adminUrl, "EXISTS (SELECT FROM pgbench_history)");
  for (let withWaits = 0; withWaits < 5;) {
    assert.equal(bench.exitCode, null);
    const { titles, state } = await examine(shop);
    assert.deepEqual([titles, state.unseen], [[], []]);
    if (state.sessions.some(({ lockWait }) => lockWait !== null)) withWaits += 1;
  }
});

test("a standby: no lag behind an idle primary, a replayed lock, lag on both sides, a lost primary, and commits that wait for it", async (t) => {
  // The standby needs it too, and gets only the files.
  await admin("ALTER SYSTEM SET max_prepared_transactions = 2");
  const standby = await onStandby(t, shop);
  const { write: _, ...logins } = standby.entry.logins;
  const replica = { ...standby, entry: { ...standby.entry, logins } };
  await admin("ALTER SYSTEM SET autovacuum = off").then(() => admin("SELECT pg_reload_conf()"));
  const idle = await examine(replica, { lagMs: 0 });
  assert.deepEqual([idle.titles, idle.state.unseen], [[], []]);
  assert.deepEqual((await examine(standby)).titles, ["outage: its address leads to a standby, which takes no write"]);
  const migration = await openSession(t, shop, "BEGIN; LOCK orders; SELECT pg_current_xact_id()");
  await admin("CHECKPOINT");
  await until(standby.adminUrl, "EXISTS (SELECT FROM pg_locks WHERE mode = 'AccessExclusiveLock')");
  const reader = await openClient(t, standby.appUrl);
  const reading = reader.query("SELECT FROM orders");
  await until(standby.adminUrl, "EXISTS (SELECT FROM pg_locks WHERE NOT granted)");
  assert.match((await examine(replica, atOnce)).problems[0].next, /^End that transaction on the primary/);
  await migration.client.query("COMMIT");
  await reading;
  await sql(standby.adminUrl, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
  await sql(standby.adminUrl, "SELECT pg_reload_conf()");
  await until(standby.adminUrl, "current_setting('recovery_min_apply_delay') = '1h'");
  await admin("UPDATE orders SET note = 'late'");
  await until(standby.adminUrl, "pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()");
  assert.deepEqual((await examine(shop, { lagMs: 0 })).titles, ["warning: 1 standby lags behind"]);
  assert.deepEqual((await examine(replica, { lagMs: 0 })).titles, ["warning: this standby lags behind"]);
  await sql(standby.adminUrl, "ALTER SYSTEM SET primary_conninfo = ''");
  await sql(standby.adminUrl, "SELECT pg_reload_conf()");
  await admin("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
  await until(standby.adminUrl, "NOT EXISTS (SELECT FROM pg_stat_wal_receiver)");
  await until(shop.adminUrl, "NOT EXISTS (SELECT FROM pg_stat_replication)");
  assert.deepEqual((await examine(replica)).titles, ["warning: this standby streams from no primary"]);
  await admin("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'").then(() => admin("SELECT pg_reload_conf()"));
  t.after(() => admin("ALTER SYSTEM RESET synchronous_standby_names").then(() => admin("SELECT pg_reload_conf()")));
  await admin("CHECKPOINT");
  await (await openSession(t, shop)).start("UPDATE orders SET note = 'waits'", "SyncRep");
  const { titles, problems } = await examine(shop);
  assert.deepEqual(titles, ["outage: commits wait for a synchronous standby that is missing"]);
  assert.match(problems[0].details[0], /1 needed, 0 connected\. 1 commit waits/);
});

test("an unused slot that keeps WAL", async (t) => {
  await admin("SELECT pg_create_physical_replication_slot('gone', true)");
  t.after(() => admin("SELECT pg_drop_replication_slot('gone')"));
  assert.deepEqual((await examine(shop)).titles, []);
  for (let segment = 0; segment < 5; segment += 1) await admin("UPDATE orders SET note = ''; SELECT pg_switch_wal()");
  assert.deepEqual((await examine(shop)).titles, ["warning: 1 replication slot keeps WAL, which fills the disk"]);
});

test("wraparound of transaction and multixact ids", async () => {
  const [data, as] = [dataIn(server.place), { ...server.place.as, cwd: "/" }];
  await admin("ALTER SYSTEM SET autovacuum = off");
  await run(program("pg_ctl"), ["stop", "-m", "fast", "-D", data], as);
  // Ids at the start of a segment need no file. With new oldest ids, the server starts no vacuum that would cure it.
  const [xid, multixact] = [2015 * 2 ** 20, 1200 * 2 ** 20];
  await run(program("pg_resetwal"), ["-x", `${xid}`, "-u", `${xid}`, "-m", `${multixact},${multixact}`, data], as);
  await server.start();
  assert.deepEqual((await examine(shop)).titles, [
    "outage: 98 % of the transaction ids are used up, and writes stop before wraparound",
    "warning: 58 % of the multixact ids are used up, and writes stop before wraparound",
  ]);
});

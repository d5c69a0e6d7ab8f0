// Tests writes on the real PostgreSQL, directly and through PgBouncer: their bound, their limits and their outcome.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  atPort,
  createDatabase,
  onStandby,
  openClient,
  startDatabaseServer,
  type TestDatabase,
  throughPgbouncer,
} from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { startProxy } from "../../postgres/proxy.ts";
import { openDatabase } from "../../support/databases.ts";
import {
  hasNoTransaction,
  isWaitingForLock,
  readValue,
  requestId,
  untilTrue,
  withoutTls,
  writeTo,
} from "../../support/sql-writes.ts";

const code = (name: string, returns: string, body: string) =>
  `CREATE FUNCTION ${name}() RETURNS ${returns} LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN ${body} END $$;`;
const tables = `
  CREATE TABLE orders (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, note text);
  CREATE TABLE items (id serial PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE);
  CREATE TABLE log (n int);
  CREATE TABLE late (n int);
  CREATE TABLE later (n int);
  CREATE TABLE quiet (n int);
  CREATE TABLE parts (id int) PARTITION BY LIST (id);
  CREATE TABLE parts_1 PARTITION OF parts FOR VALUES IN (1);
  CREATE TABLE parts_2 PARTITION OF parts FOR VALUES IN (2);
  INSERT INTO orders SELECT generate_series(1, 10);
  INSERT INTO items (order_id) SELECT 1 FROM generate_series(1, 1000);
  INSERT INTO parts VALUES (1);
  ${code("fill_log", "trigger", "INSERT INTO log SELECT generate_series(1, 50); RETURN NULL;")}
  ${code("defer_more", "trigger", "SET CONSTRAINTS ALL DEFERRED; INSERT INTO late VALUES (1); RETURN NULL;")}
  ${code("wipe", "int", "TRUNCATE items; RETURN 1;")}
  ${code("migrate", "int", "ALTER TABLE log ADD added int; RETURN 1;")}
  ${code("nested", "int", "INSERT INTO log VALUES (1), (2), (3); RETURN 1; EXCEPTION WHEN others THEN RETURN 0;")}
  CREATE CONSTRAINT TRIGGER late AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fill_log();
  CREATE CONSTRAINT TRIGGER later AFTER INSERT ON later INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION defer_more();`;

const server = await startDatabaseServer({ after }, ["autovacuum=off"]);
const shop = await createDatabase(server, "shop", tables);
const unseen = { hiddenCode: ["a function"] };
const block = { ...unseen, kind: "ddl", maxRows: null, countable: false } as const;
const bump = "UPDATE orders SET n = n + 1 WHERE id = 2";
const contents = (database = shop) =>
  readValue(
    database,
    "SELECT ((SELECT sum(n + id) FROM orders), (SELECT count(*) FROM items), (SELECT count(*) FROM log))::text",
  );
const byTable = ({ tables: all }) => all.map((one) => `${one.table} +${one.inserted} ~${one.updated} -${one.deleted}`);
const statusOf = ({ entry }: TestDatabase, transaction) =>
  openDatabase(entry).database.findTransaction(transaction, requestId);

/** Returns why it was rolled back, and checks that nothing has changed. */
async function rollBack(database: TestDatabase, text: string, options = {}) {
  const before = await contents();
  const end = await writeTo(database, text, options);
  assert.equal(end.kind, "rolled-back", JSON.stringify(end));
  assert.equal(await contents(), before);
  return end.cause;
}

for (const way of ["directly", "through PgBouncer"])
  test(`writes ${way}`, async (t) => {
    const database = way === "directly" ? shop : await throughPgbouncer(t, shop, { poolSize: 1 });

    await t.test("DELETE 1 that removes 1,001 rows through a cascade is rolled back", async () => {
      const { changed } = await rollBack(database, "DELETE FROM orders WHERE id = 1");
      assert.equal(changed.total, 1001);
      assert.deepEqual(byTable(changed), ["public.items +0 ~0 -1000", "public.orders +0 ~0 -1"]);
    });

    await t.test("the count has WITH, deferred triggers, subtransactions, upserts, and all statements", async () => {
      const hidden = [
        [`WITH gone AS (DELETE FROM items WHERE id <= 7) ${bump}`, 8],
        ["INSERT INTO late VALUES (1)", 51],
        ["UPDATE orders SET n = nested() WHERE id = 2", 4],
        ["INSERT INTO orders SELECT generate_series(9, 12) ON CONFLICT (id) DO UPDATE SET n = 7", 4],
        [`${bump}; ${bump}; UPDATE parts SET id = 2`, 4],
      ] as const;
      for (const [text, rows] of hidden)
        assert.equal((await rollBack(database, text, unseen)).changed?.total, rows, text);
    });

    await t.test("the counts of the backend's previous transaction, and TOAST, are not counted", async () => {
      const long = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 2000) n)";
      for (let round = 1; round <= 3; round += 1) {
        const end = await writeTo(database, `UPDATE orders SET note = ${long} WHERE id IN (3, 4, 5)`);
        assert.deepEqual([end.kind, byTable(end.changed)], ["committed", ["public.orders +0 ~3 -0"]]);
      }
    });

    await t.test("an INSERT of one row whose function truncates 1,000, or runs DDL, is rolled back", async () => {
      const wiped = await rollBack(database, "INSERT INTO quiet VALUES (wipe())", unseen);
      assert.deepEqual(wiped, { kind: "ddl", names: ["public.items"] });
      const altered = await rollBack(database, "INSERT INTO quiet VALUES (migrate())", unseen);
      assert.deepEqual(altered, { kind: "ddl", names: ["public.log"] });
    });

    await t.test("a trigger that defers more work changes nothing at COMMIT", async () => {
      const before = await contents();
      const end = await writeTo(database, "INSERT INTO later VALUES (1)", unseen);
      assert.deepEqual([end.kind, end.cause?.sqlState], ["in-doubt", "25006"]);
      assert.deepEqual(await statusOf(database, end.transaction), { kind: "aborted" });
      assert.equal(await contents(), before);
    });

    await t.test("code that lifts statement_timeout and catches the cancel still ends at the time limit", async () => {
      const text = `${bump}; DO $$ BEGIN PERFORM set_config('statement_timeout', '0', true);
        LOOP BEGIN PERFORM pg_sleep(60); EXCEPTION WHEN query_canceled THEN NULL; END; END LOOP; END $$`;
      assert.deepEqual(await rollBack(database, text, { ...block, timeoutMs: 700 }), { kind: "timeout" });
      await untilTrue(shop, hasNoTransaction);
    });

    await t.test("a statement is read as the parser read it, whatever the one before it has set", async () => {
      const text = `DO $$ BEGIN SET LOCAL standard_conforming_strings = off; SET LOCAL client_encoding = 'LATIN1';
        SET LOCAL search_path = ''; END $$; UPDATE orders SET note = 'é\\n' WHERE id = 6`;
      assert.equal((await writeTo(database, text, block)).kind, "committed");
      assert.equal(await readValue(shop, "SELECT note FROM orders WHERE id = 6"), "é\\n");
    });

    await t.test("pg_xact_status tells in progress, committed and aborted on another connection", async () => {
      const seen: unknown[] = [];
      const beforeCommit = async (transaction) => void seen.push((await statusOf(shop, transaction)).why);
      const committed = await writeTo(database, bump, { beforeCommit });
      const refused = await writeTo(database, bump, { beforeCommit: async () => "No." });
      for (const { transaction } of [committed, refused]) seen.push((await statusOf(database, transaction)).kind);
      assert.deepEqual(seen, ["It is still in progress.", "committed", "aborted"]);
      assert.ok(!Object.values(committed.transaction).includes(null), "the login can read all about its server");
    });

    await t.test("a stop cancels the statement, which pg_stat_activity shows with the request's id", async (t) => {
      const holder = await openClient(t, shop.appUrl);
      await holder.query("BEGIN; LOCK quiet");
      const stop = new AbortController();
      const options = { signal: stop.signal, lockTimeoutMs: 60_000 };
      const ended = rollBack(database, `${bump}; DELETE FROM quiet`, options);
      await untilTrue(shop, isWaitingForLock);
      const shown = "SELECT application_name || query FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
      assert.equal(
        await readValue(shop, shown),
        `countersign ${requestId}/* countersign ${requestId} */ DELETE FROM quiet`,
      );
      stop.abort();
      assert.deepEqual(await ended, { kind: "stopped" });
      await untilTrue(shop, hasNoTransaction);
      assert.equal((await rollBack(database, "DELETE FROM quiet", { lockTimeoutMs: 50 })).sqlState, "55P03");
    });

    await t.test("the server ends the transaction of a silent bot, which then can't commit", async () => {
      const before = await contents();
      const beforeCommit = () => untilTrue(shop, hasNoTransaction);
      const end = await writeTo(database, bump, { idleLimitMs: 2_000, beforeCommit });
      assert.deepEqual(await statusOf(database, end.transaction), { kind: "aborted" });
      assert.equal(await contents(), before);
    });
  });

test("an error names its statement, and the server's log has the request's id", async () => {
  const cause = await rollBack(shop, `${bump};\nINSERT INTO orders VALUES (3)`);
  assert.deepEqual([cause.sqlState, cause.line], ["23505", 2]);
  assert.match(cause.serverText, /DETAIL: Key \(id\)=\(3\)/);
  const log = readFileSync(join(server.place.directory, "postgres.log"), "utf8");
  assert.ok(log.includes(`/* countersign ${requestId} */ INSERT INTO orders VALUES (3)`));
  assert.match((await rollBack(shop, "UPDATE orders SET nope = 1")).serverText, /Line 1, column 19/);
});

test("rows are returned only for a plan that reads, and only up to its bound", async () => {
  const text = "UPDATE orders SET n = $1 WHERE id = 7 RETURNING n; SELECT generate_series(1, 9)";
  assert.deepEqual((await writeTo(shop, text, { values: ["5"] })).returned, []);
  const { returned } = await writeTo(shop, text, { values: ["6"], otherKinds: ["read"] });
  assert.deepEqual(
    returned.map(({ rows, cutBy }) => [rows.flat(), cutBy]),
    [
      [["6"], null],
      [["1", "2"], "rows"],
    ],
  );
});

test("DDL and TRUNCATE that were approved as such commit", async () => {
  await sql(shop.adminUrl, `GRANT shop_app TO ${shop.users.write}`);
  const text = "CREATE TABLE made (n int); INSERT INTO made VALUES (1); TRUNCATE quiet";
  const end = await writeTo(shop, text, block);
  await sql(shop.adminUrl, `REVOKE shop_app FROM ${shop.users.write}`);
  assert.deepEqual([end.kind, byTable(end.changed)], ["committed", ["public.made +1 ~0 -0"]]);
});

test("a foreign table must be in the plan, and the rows that its statement reports are bounded", async () => {
  await sql(
    shop.adminUrl,
    `CREATE EXTENSION postgres_fdw;
    CREATE SERVER self FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '${server.port}', dbname 'shop');
    CREATE USER MAPPING FOR PUBLIC SERVER self OPTIONS (user 'shop_write', password '${shop.passwords.shop_write}');
    CREATE FOREIGN TABLE far (id int, n int) SERVER self OPTIONS (table_name 'orders');
    GRANT ALL ON far TO shop_write`,
  );
  const unlisted = await rollBack(shop, "UPDATE far SET n = 99 WHERE id = 2", { tables: [] });
  assert.deepEqual(unlisted, { kind: "foreign-table", names: ["public.far"] });
  const listed = { tables: [{ name: "public.far", operation: "update", isForeign: true }] };
  assert.equal((await rollBack(shop, "UPDATE far SET n = 99", listed)).changed.total, 10);
});

test("nothing commits without track_counts, before or after the statements, or as a superuser", async () => {
  await sql(shop.adminUrl, code("blind", "int", "PERFORM set_config('track_counts', 'off', true); RETURN 1;"));
  const blinded = await rollBack(shop, "INSERT INTO log SELECT blind() FROM generate_series(1, 9)", unseen);
  assert.equal(blinded.kind, "not-counted");
  await sql(shop.adminUrl, "ALTER ROLE shop_write SET track_counts = off");
  assert.equal((await rollBack(shop, bump)).kind, "not-counted");
  await sql(shop.adminUrl, "ALTER ROLE shop_write RESET track_counts; ALTER ROLE shop_write SUPERUSER");
  assert.match((await rollBack(shop, bump)).message, /superuser/);
  await sql(shop.adminUrl, "ALTER ROLE shop_write NOSUPERUSER");
});

test("a COMMIT that is lost, or whose answer is, is in doubt until the server is asked", async (t) => {
  const proxy = await startProxy(t, shop.adminUrl);
  const database = withoutTls(atPort(shop, new URL(proxy.url).port));
  // Hosted servers withhold some functions.
  await sql(shop.adminUrl, "REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC");
  for (const [when, status] of [
    ["before", "aborted"],
    ["after", "committed"],
  ] as const) {
    const before = await contents();
    proxy.cutAt("*/ COMMIT", when);
    const end = await writeTo(database, bump);
    await untilTrue(shop, hasNoTransaction);
    assert.deepEqual([end.kind, (await statusOf(database, end.transaction)).kind], ["in-doubt", status]);
    assert.equal((await contents()) !== before, status === "committed");
  }
  await sql(shop.adminUrl, "GRANT EXECUTE ON FUNCTION pg_control_system() TO PUBLIC");
});

test("a failover can reuse a transaction's id, so the outcome is unknown", async (t) => {
  const standby = await onStandby(t, shop);
  assert.match((await writeTo(standby, bump)).message, /leads to a standby/);
  await standby.server.promote();
  const { transaction } = await writeTo(shop, bump, { beforeCommit: async () => "No." });
  for (let round = 1; round <= 3; round += 1) await sql(standby.appUrl, bump);
  assert.equal(await readValue(standby, `SELECT pg_xact_status('${transaction.id}')`), "committed");
  const status = await statusOf(standby, transaction);
  assert.deepEqual([status.kind, /failover/.test(status.why)], ["unknown", true]);
});

test("after the crash of one backend, which keeps the postmaster, or of the server, the outcome is unknown", async () => {
  const { transaction } = await writeTo(shop, bump, {
    async beforeCommit() {
      const pid = await readValue(shop, "SELECT pid FROM pg_stat_activity WHERE state = 'idle in transaction'");
      process.kill(Number(pid), "SIGKILL");
      const wasReset = `extract(epoch FROM stats_reset) > extract(epoch FROM pg_postmaster_start_time()) + 1`;
      await untilTrue(shop, `(SELECT ${wasReset} FROM pg_stat_archiver)`);
    },
  });
  assert.match((await statusOf(shop, transaction)).why, /may have crashed/);
  await server.kill();
  assert.equal((await statusOf(shop, transaction)).kind, "ask-again");
  await server.start();
  assert.match((await statusOf(shop, transaction)).why, /has been restarted/);
});

// Tests approved reads on the real PostgreSQL: directly, through PgBouncer and on a standby.
// The statements go past the parser, so that what holds here is held by the database and by the bot's clock.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import type { ReadEnd, ReadOrder } from "../../../src/core/sql/database-reads.ts";
import { readOutcome, readOutput } from "../../../src/features/databases/read/result.ts";
import {
  createDatabase,
  onStandby,
  openClient,
  startDatabaseServer,
  type TestDatabase,
  throughPgbouncer,
} from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { dataIn } from "../../postgres/server.ts";
import { openDatabase } from "../../support/databases.ts";
import { longPause } from "../../support/pause.ts";

const definer = "LANGUAGE plpgsql SECURITY DEFINER";
const tables = `
  CREATE TABLE orders AS SELECT id, 'note ' || id AS note FROM generate_series(1, 5) id;
  CREATE FUNCTION empty_orders() RETURNS int ${definer} AS 'BEGIN DELETE FROM orders; RETURN 1; END';
  CREATE FUNCTION reset_and_empty() RETURNS int ${definer}
    AS 'BEGIN RESET transaction_read_only; DELETE FROM orders; SET transaction_read_only = on; RETURN 1; END';
  CREATE FUNCTION never_ends() RETURNS int LANGUAGE plpgsql AS 'BEGIN LOOP
    BEGIN PERFORM set_config(''statement_timeout'', ''0'', false), pg_sleep(600); EXCEPTION WHEN query_canceled THEN END;
  END LOOP; END';
  CREATE FUNCTION leave_state() RETURNS int LANGUAGE plpgsql AS 'BEGIN
    PERFORM pg_advisory_lock(7), set_config(''work_mem'', ''77MB'', false); PREPARE left_over AS SELECT 1; RETURN 1; END'`;
const logging = ["logging_collector=on", "log_filename=server.log", "log_directory=."];
const server = await startDatabaseServer({ after }, logging);
const shop = await createDatabase(server, "shop", tables);
const oddDefaults = [
  "TimeZone = 'Asia/Tokyo'",
  "DateStyle = 'German'",
  "IntervalStyle = 'iso_8601'",
  "extra_float_digits = -5",
  "bytea_output = 'escape'",
  "client_encoding = 'LATIN1'",
  "default_transaction_read_only = off",
];
await sql(shop.adminUrl, oddDefaults.map((setting) => `ALTER ROLE shop_read SET ${setting};`).join(""));
const pooled = await throughPgbouncer({ after }, shop, { poolSize: 1 });
const standby = await onStandby({ after }, shop);

const orderFor = (text: string, more: Partial<ReadOrder> = {}): ReadOrder => ({
  text,
  values: [],
  requestId: "r-4k7m2qx",
  timeoutMs: 60_000,
  lockTimeoutMs: 60_000,
  maxRows: 100,
  maxBytes: 10_000,
  signal: new AbortController().signal,
  checkBeforeSend: async () => null,
  ...more,
});

async function read({ entry }: Pick<TestDatabase, "entry">, text: string, more?: Partial<ReadOrder>): Promise<ReadEnd> {
  const end = await openDatabase(entry).database.read(orderFor(text, more));
  return isRefusal(end) ? assert.fail(end.message) : end;
}

const rowsIn = (end: ReadEnd) => (end.kind === "rows" ? end.result.rows : assert.fail(JSON.stringify(end)));
const failureIn = (end: ReadEnd) => (end.kind === "rows" ? "rows" : `${end.kind} ${end.sqlState}`);
const messageFor = (end: ReadEnd) => readOutcome(end, orderFor(""), undefined).message;

const sessions = ({ adminUrl }: TestDatabase, where: string) =>
  sql(adminUrl, `SELECT application_name, query FROM pg_stat_activity WHERE usename = 'shop_read' AND ${where}`);

async function until(isSo: () => Promise<boolean>): Promise<void> {
  for (let tries = 0; !(await isSo()); tries += 1) await (tries < 300 ? longPause() : assert.fail(String(isSo)));
}

const untilAsleep = (database: TestDatabase, count = 1) =>
  until(async () => (await sessions(database, "wait_event = 'PgSleep'")).length === count);
const countOrders = async () => (await sql(shop.appUrl, "SELECT count(*)::int FROM orders"))[0]?.count;

for (const [way, database] of Object.entries({
  directly: shop,
  "through PgBouncer": pooled,
  "on a standby": standby,
})) {
  test(`${way}: values are exact whatever the defaults are, and bound values stay values`, async () => {
    const text = `SELECT 9007199254740993, 0.1::float8 + 0.2, 1.10, '2026-01-02 03:04:05.678901+00'::timestamptz,
      '2026-01-02'::date, '1 day 2 hours'::interval, (-1234.5)::money, 'ab'::bytea, '語', $1::text, $2::text; -- end`;
    assert.deepEqual(rowsIn(await read(database, text, { values: ["'; DROP TABLE orders; --", null] })), [
      [
        ...["9007199254740993", "0.30000000000000004", "1.10", "2026-01-02 03:04:05.678901+00", "2026-01-02"],
        ...["1 day 02:00:00", "-$1,234.50", "\\x6162", "語", "'; DROP TABLE orders; --", null],
      ],
    ]);
  });

  test(`${way}: a read can't SET TRANSACTION READ WRITE, and can't add a second statement`, async () => {
    for (const text of ["SET TRANSACTION READ WRITE", "SELECT set_config('transaction_read_only', 'off', true)"])
      assert.match(failureIn(await read(database, text)), /^error (25001|0A000)/);
    assert.equal(failureIn(await read(database, "COMMIT; SELECT empty_orders()")), "error 42601");
  });

  test(`${way}: a SECURITY DEFINER function can't write in a read, also after RESET transaction_read_only`, async () => {
    assert.equal(failureIn(await read(database, "SELECT empty_orders()")), "error 25006");
    assert.match(failureIn(await read(database, "SELECT reset_and_empty()")), /^(left-read-only|error)/);
    assert.equal(await countOrders(), 5);
  });

  test(`${way}: set_config('role') does not reach the writing login, and a read ends nobody's session`, async (t) => {
    assert.equal(failureIn(await read(database, "SELECT set_config('role', 'shop_write', true)")), "error 42501");
    const { rows } = await (await openClient(t, database.appUrl)).query("SELECT pg_backend_pid() AS pid");
    assert.equal(failureIn(await read(database, `SELECT pg_terminate_backend(${rows[0].pid})`)), "error 42501");
  });

  test(`${way}: set_config('statement_timeout') and catching the cancel lift no limit, and nothing runs on`, async () => {
    assert.equal(failureIn(await read(database, "SELECT pg_sleep(600)", { timeoutMs: 300 })), "timeout 57014");
    assert.equal(failureIn(await read(database, "SELECT never_ends()", { timeoutMs: 300 })), "timeout null");
    await untilAsleep(database, 0);
  });

  test(`${way}: pg_stat_activity shows the request, and its signal cancels the read`, async () => {
    const stop = new AbortController();
    const reading = read(database, "SELECT pg_sleep(600)", { signal: stop.signal });
    await untilAsleep(database);
    assert.deepEqual(await sessions(database, "wait_event = 'PgSleep'"), [
      { application_name: "countersign r-4k7m2qx", query: "/* countersign r-4k7m2qx */ SELECT pg_sleep(600)" },
    ]);
    stop.abort();
    assert.equal((await reading).kind, "aborted");
    await untilAsleep(database, 0);
  });

  test(`${way}: a result keeps its first rows at the limits on rows and bytes`, async () => {
    const cut = async (text: string) => {
      const end = await read(database, text);
      return end.kind === "rows" && [end.result.rows.length, end.result.rows[0]?.[0], end.result.cutBy];
    };
    assert.deepEqual(await cut("SELECT generate_series(1, 100)"), [100, "1", null]);
    assert.deepEqual(await cut("SELECT generate_series(1, 2000000000)"), [100, "1", "rows"]);
    assert.deepEqual(await cut("SELECT id, repeat('x', 4000) FROM orders"), [2, "1", "bytes"]);
  });
}

test("through PgBouncer: no setting, lock or prepared statement of a read reaches the next client", async (t) => {
  const url = pooled.entry.url.replace("//", `//shop_read:${shop.passwords.shop_read}@`);
  const next = await openClient(t, url);
  const state = `SELECT current_setting('work_mem') AS memory, current_setting('statement_timeout') AS timeout,
    current_setting('lc_monetary') AS money, (SELECT count(*) FROM pg_prepared_statements) AS prepared,
    (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()) AS locks`;
  const { rows: before } = await next.query(state);
  for (const text of ["SELECT leave_state()", "SELECT 1 / (leave_state() - 1)"]) {
    assert.match(failureIn(await read(pooled, text)), /^(rows|error 22012)/);
    assert.deepEqual((await next.query(state)).rows, before);
  }
});

test("an error has its place for the requester, its name for the channel, and the request in the server's log", async () => {
  const end = await read(shop, "SELECT '😀',\n  'tangerine'::int", { requestId: "r-inlog77" });
  const error = readOutput(end, orderFor("")).error ?? "";
  assert.match(error, /^ERROR: invalid input.*"tangerine"\nLine 2, column 3:\n {2}'tangerine'::int\n {2}\^$/);
  assert.match(messageFor(end), /^The read failed with invalid_text_representation \(SQLSTATE 22P02\) after/);
  assert.doesNotMatch(messageFor(end), /tangerine/);
  await until(async () => readFileSync(join(dataIn(server.place), "server.log"), "utf8").includes("r-inlog77"));
});

test("a read does not wait long for a lock", async (t) => {
  const other = await openClient(t, shop.appUrl);
  await other.query("BEGIN; LOCK orders");
  assert.equal(failureIn(await read(shop, "TABLE orders", { lockTimeoutMs: 100 })), "lock 55P03");
  await other.query("ROLLBACK");
});

test("on a standby: a conflict with recovery is named", async () => {
  // The lock of the test before would cancel the read too early, if the standby had yet to replay it.
  await sql(shop.appUrl, "CREATE TABLE replayed ()");
  await until(async () => (await sql(standby.adminUrl, "SELECT FROM pg_class WHERE relname = 'replayed'")).length > 0);
  await sql(standby.adminUrl, "ALTER SYSTEM SET max_standby_streaming_delay = 0");
  await sql(standby.adminUrl, "SELECT pg_reload_conf()");
  const reading = read(standby, "SELECT pg_sleep(600) FROM orders");
  await untilAsleep(standby);
  await sql(shop.appUrl, "ALTER TABLE orders ADD COLUMN more int");
  assert.match(messageFor(await reading), /conflict with recovery: serialization_failure.*Nothing was changed/);
});

test("Guarantee (databases): A read is not sent as a superuser, or after its last check has refused", async () => {
  const { database } = openDatabase(shop.entry);
  const halted = refuse("frozen", "No.", "Wait.");
  assert.equal(await database.read(orderFor("SELECT 1", { checkBeforeSend: async () => halted })), halted);
  await sql(shop.adminUrl, "ALTER ROLE shop_read SUPERUSER");
  const end = await database.read(orderFor("SELECT 1"));
  await sql(shop.adminUrl, "ALTER ROLE shop_read NOSUPERUSER");
  assert.match(isRefusal(end) ? end.message : "", /reading login of database shop is a superuser/);
});

test("a database in LATIN1 is read as Unicode, and one in SQL_ASCII says how to read its other bytes", async () => {
  const inEncoding = async (encoding: string, bytes: string) => {
    const name = encoding.toLowerCase();
    await sql(server.url, `CREATE DATABASE ${name} ENCODING '${encoding}' LOCALE 'C' TEMPLATE template0`);
    const table = `CREATE TABLE t AS SELECT convert_from('${bytes}', '${encoding}') AS v; GRANT SELECT ON t TO shop_read`;
    await sql(server.url.replace(/postgres$/, name), table);
    return { entry: { ...shop.entry, url: shop.entry.url.replace(/shop$/, name) } };
  };
  assert.deepEqual(rowsIn(await read(await inEncoding("LATIN1", "caf\\351"), "TABLE t")), [["café"]]);
  const ascii = await inEncoding("SQL_ASCII", "caf\\351");
  const advice = /select (encode.*)\.$/.exec(readOutput(await read(ascii, "TABLE t"), orderFor("")).error ?? "")?.[1];
  assert.deepEqual(rowsIn(await read(ascii, `SELECT ${advice?.replace("COLUMN", "v")} FROM t`)), [["caf\\351"]]);
});

// Tests the time zone, the owner and the settings of planned SQL on the real PostgreSQL, also behind PgBouncer.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { withBatchPlan } from "../../../src/commands/databases/sql/batches.ts";
import { draftSql } from "../../../src/commands/databases/sql/draft.ts";
import { observeSql } from "../../../src/commands/databases/sql/observe.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { createDatabase, startDatabaseServer, throughPgbouncer } from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { openDatabase } from "../../support/databases.ts";
import { readValue, requestId } from "../../support/sql-writes.ts";

const server = await startDatabaseServer({ after }, ["timezone=America/New_York"]);
const policy = { simulate: async () => ({ places: [] }), decide: async () => ({ kind: "allow" }) };

/** The writing login has the owner's rights only after SET ROLE. */
async function create(name, tables = "") {
  const made = await createDatabase(server, name, `CREATE TABLE log (id serial, note text); ${tables}`);
  await sql(made.adminUrl, `ALTER ROLE ${name}_write NOINHERIT; GRANT ${name}_app TO ${name}_write`);
  return { ...made, entry: { ...made.entry, owner: `${name}_app`, settings: ["app.tenant", "work_mem"] } };
}

/** Returns a refusal's message, a read's rows, or how a write ended. */
async function run({ entry }, text, keys = {}) {
  const { database } = openDatabase({ ...entry, ...keys });
  const facts = await observeSql({ policy }, { database, source: { text }, maxRows: 9 }, {});
  if (isRefusal(facts)) return facts.message;
  const { input } = draftSql(facts, {}).changes[0];
  const job = { requestId, signal: new AbortController().signal, clock: systemClock, idleLimitMs: 60_000 };
  const agree = async () => null;
  if (input.kind === "read") {
    const order = { ...job, values: [], lockTimeoutMs: 5_000, ...input, session: input, checkBeforeSend: agree };
    const end = await database.read({ ...order, statements: facts.statements });
    return end.result?.rows.join() ?? JSON.stringify(end);
  }
  const end = await database.write({ ...job, sql: input, beforeCommit: agree });
  return end.kind === "committed" ? end.kind : JSON.stringify(end);
}

const takeLog = (database) =>
  readValue(database, "WITH d AS (DELETE FROM log RETURNING *) SELECT string_agg(note, ',' ORDER BY id) FROM d");

async function assertBoth(database, expression, expected, keys = {}) {
  assert.equal(await run(database, `SELECT ${expression}`, keys), expected);
  assert.equal(await run(database, `INSERT INTO log (note) SELECT ${expression}`, keys), "committed");
  assert.equal(await takeLog(database), expected);
}

test("Guarantee (input): A read and a write take a time, a date and an interval to mean the same", async () => {
  const database = await create("zones");
  const alter = (text) => sql(database.adminUrl, text);
  const hour = "extract(hour FROM '2026-03-02'::timestamptz AT TIME ZONE 'UTC')";
  await alter(`ALTER ROLE zones_read SET timezone = 'Asia/Tokyo'; ALTER ROLE zones_write SET timezone = 'UTC';
    ALTER ROLE zones_write SET datestyle = 'ISO, DMY'; ALTER DATABASE zones SET intervalstyle = sql_standard;
    ALTER DATABASE zones SET lc_monetary = 'POSIX'`);
  await assertBoth(database, hour, "5");
  await assertBoth(database, "extract(month FROM '01/02/2026'::date)", "1");
  await assertBoth(database, "extract(hour FROM '-1 2:00'::interval) || current_setting('lc_monetary')", "-2POSIX");
  await alter("ALTER ROLE zones_monitor SET timezone = 'UTC'");
  assert.match(await run(database, "SELECT 1"), /different time zones of their own/);
  await alter("ALTER DATABASE zones SET timezone = 'America/Chicago'");
  await assertBoth(database, hour, "6");
  await assertBoth(database, hour, "23", { timeZone: "Europe/Berlin" });
});

const logRole = "INSERT INTO log (note) VALUES (current_user)";
const shop = await create(
  "shop",
  `CREATE TABLE orders (id int PRIMARY KEY, parent int REFERENCES orders DEFERRABLE);
  CREATE PROCEDURE log_role() LANGUAGE sql AS $$ ${logRole} $$;
  CREATE FUNCTION log_late() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${logRole}; RETURN NULL; END $$;
  CREATE TABLE late (id int);
  CREATE CONSTRAINT TRIGGER late AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION log_late();
  CREATE TABLE docs AS SELECT n AS id, (n % 2)::text AS tenant FROM generate_series(1, 6) n;
  ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
  CREATE POLICY own ON docs USING (tenant = current_setting('app.tenant', true))`,
);
const pooled = await throughPgbouncer({ after }, shop, { poolSize: 1 });

test("Guarantee (input): Only DDL runs as the owner, and neither role nor settings reach a pooler's next client", async () => {
  const script = `SET app.tenant = 1; CREATE TABLE a (); ${logRole}; CREATE TABLE b (); CALL log_role();
    CREATE TABLE c (); DO $$ BEGIN ${logRole}; SET ROLE shop_app; END $$; ${logRole};
    INSERT INTO late VALUES (1); SET CONSTRAINTS ALL IMMEDIATE; CREATE TABLE d ();
    SET CONSTRAINTS ALL DEFERRED; INSERT INTO late VALUES (2); CREATE TABLE e ()`;
  assert.equal(await run(pooled, script, { timeZone: "Asia/Tokyo" }), "committed");
  assert.equal(await takeLog(shop), Array(6).fill("shop_write").join());
  const owners = "SELECT string_agg(DISTINCT tableowner, ',') FROM pg_tables WHERE schemaname = 'public'";
  assert.equal(await readValue(shop, owners), "shop_app");
  const adminUrl = pooled.entry.url.replace("//", `//shop_write:${shop.passwords.shop_write}@`);
  const left = "SELECT concat(current_user, current_setting('app.tenant', true), ' ', current_setting('timezone'))";
  assert.equal(await readValue({ adminUrl }, left), "shop_write America/New_York");
});

test("an owner that the login can't become, a superuser and a wrong value get no card", async () => {
  await sql(shop.adminUrl, "CREATE ROLE boss SUPERUSER; GRANT boss TO shop_write");
  assert.match(await run(shop, "CREATE TABLE f ()", { owner: "shop_read" }), /is not its member/);
  assert.match(await run(shop, "CREATE TABLE f ()", { owner: "boss" }), /is a superuser/);
  assert.match(await run(shop, "SET work_mem = 'much'; SELECT 1"), /refuses this value for the setting work_mem/);
});

test("a tenant holds for a read and for a write", async () => {
  assert.equal(await run(pooled, "BEGIN; SET LOCAL app.tenant = 1; SELECT id FROM docs; COMMIT"), "1,3,5");
  assert.equal(await run(pooled, "SET app.tenant = 1; DELETE FROM docs WHERE id < 5"), "committed");
  assert.equal(await readValue(shop, "SELECT array_agg(id) FROM docs"), "2,4,5,6");
});

test("a script gets its isolation, its limits and its deferred constraints", async () => {
  const script = `BEGIN ISOLATION LEVEL SERIALIZABLE; SET LOCAL lock_timeout = 700; SET LOCAL statement_timeout = '9s';
    SET CONSTRAINTS ALL DEFERRED; INSERT INTO orders VALUES (1, 2); INSERT INTO orders VALUES (2, 1);
    INSERT INTO log (note) SELECT current_setting(unnest('{transaction_isolation,lock_timeout,statement_timeout}'::text[]));
    COMMIT`;
  assert.equal(await run(shop, script), "committed");
  assert.equal(await takeLog(shop), "serializable,700ms,9s");
});

test("“$user” is the owner's schema for every statement", async () => {
  const database = await create("own", "CREATE SCHEMA own_app");
  assert.match(await run(database, "CREATE TABLE t ()"), /sees other schemas/);
  await sql(database.appUrl, "GRANT USAGE ON SCHEMA own_app TO own_read, own_write");
  await assertBoth(database, "current_schema", "own_app");
  await sql(database.appUrl, "CREATE TABLE t (id int PRIMARY KEY); GRANT ALL ON t TO own_write");
  const port = openDatabase(database.entry).database;
  const observe = (text) => observeSql({ policy }, { database: port, source: { text }, maxRows: 9, batch: 3 }, {});
  assert.equal((await withBatchPlan(port, await observe("DELETE FROM t"))).input.batches.plan.table, "own_app.t");
  assert.match((await observe("BEGIN; DELETE FROM t; COMMIT")).message, /each batch commits by itself/);
});

test("what pg_dump writes restores its table", async () => {
  const program = join(dirname(server.place.programs.postgres), "pg_dump");
  const dump = () => execFileSync(program, ["--inserts", "-t", "orders", shop.adminUrl], { encoding: "utf8" });
  const withoutKey = (text) => text.replaceAll(/^\\.*/gm, "");
  const before = dump();
  await sql(shop.appUrl, "DROP TABLE orders");
  assert.equal(await run(shop, before), "committed");
  assert.equal(withoutKey(dump()), withoutKey(before));
});

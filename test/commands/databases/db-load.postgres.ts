// Stages pile-ups, sequences near their end and invalid indexes on a real PostgreSQL.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { problemsParts } from "../../../src/commands/databases/db/render-state.ts";
import { createDatabase, openClient, startDatabaseServer } from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import type { Teardown } from "../../support/test-env.ts";
import { examine, openSession, tables, until } from "./db-stage.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(server, "shop", tables);
const app = (text: string) => sql(shop.appUrl, text);

/** Resolves when all of them wait. */
async function startAll(t: Teardown, texts: readonly string[]): Promise<void> {
  const marked = "FROM pg_stat_activity WHERE application_name = 'load'";
  t.after(() => sql(shop.adminUrl, `SELECT pg_terminate_backend(pid, 30000) ${marked}`));
  for (const text of texts)
    (await openClient(t, `${shop.appUrl}?application_name=load`)).query(text).catch(() => undefined);
  await until(shop.adminUrl, `(SELECT bool_and(coalesce(wait_event_type, '') IN ('Lock', 'Timeout')) ${marked})`);
}
const times = (length: number, text: (n: number) => string) => Array.from({ length }, (_, n) => text(n));

test("many short waits for one row are an outage, and their query is named", async (t) => {
  await openSession(t, shop, "BEGIN; UPDATE orders SET note = '' WHERE id = 1");
  await startAll(
    t,
    times(10, (n) => `UPDATE orders SET note = '${n}' WHERE id = 1`),
  );
  const short = { lockWaitMs: 1e9, oldBlockerMs: 1e9, pileUpMs: 0 };
  const { titles, problems } = await examine(shop, short);
  assert.deepEqual(titles, ["outage: 10 sessions wait for a lock"]);
  assert.match(problems[0].culprits?.[0].role ?? "", /^10 run this query/);
  assert.deepEqual((await examine(shop, { ...short, manySessions: 11 })).titles, []);
});

test("a pile-up is grouped by its queries, without their values", async (t) => {
  await startAll(
    t,
    times(6, (n) => `SELECT pg_sleep(60${n}) WHERE 'MARKED' IN (${"'a', ".repeat(n)}'MARKED') -- ${n}`),
  );
  assert.deepEqual((await examine(shop, { pileUpMs: 0 })).titles, [
    "warning: 6 of 6 sessions pile up on one slow query",
  ]);
  await startAll(
    t,
    times(4, (n) => `DO $$ BEGIN PERFORM pg_sleep(60${n % 2}); END $$`),
  );
  const found = await examine(shop, { pileUpMs: 0 });
  assert.deepEqual(found.titles, ["outage: 10 of 10 sessions pile up on slow queries"]);
  assert.deepEqual(
    found.problems[0].culprits?.map(({ role }) => role[0]),
    ["6", "2", "2"],
  );
  const parts = problemsParts(found.problems, { database: "shop", workloads: new Map(), queries: new Map() });
  assert.match(JSON.stringify(parts), /Cancel query \d+ and 5 more","value":"db cancel shop [^"]+ --max-sessions 6"/);
  assert.doesNotMatch(JSON.stringify(found), /MARKED/);
  assert.deepEqual((await examine(shop, { pileUpMs: 1e9 })).titles, []);
});

test("a sequence ends with its own type or its column's, and one that can't be read is reported", async (t) => {
  const ids = await createDatabase(
    server,
    "ids",
    `
    CREATE TABLE spent (id serial); SELECT setval('spent_id_seq', 2147483647);
    CREATE SEQUENCE wide; CREATE DOMAIN tiny AS smallint; CREATE TABLE narrow (id tiny DEFAULT nextval('wide')); SELECT setval('wide', 32000);
    CREATE TABLE widened (id serial); ALTER TABLE widened ALTER id TYPE bigint; SELECT setval('widened_id_seq', 2000000000);
    CREATE TABLE down (id smallint GENERATED ALWAYS AS IDENTITY (INCREMENT -2)); SELECT setval('down_id_seq', -30000);
    CREATE SEQUENCE ring MAXVALUE 9 CYCLE; SELECT setval('ring', 9);
    CREATE TABLE fine (id bigserial, unused serial, shard smallint DEFAULT nextval('fine_id_seq') % 8); SELECT setval('fine_id_seq', 3000000000)`,
  );
  const { titles, problems, state } = await examine(ids);
  assert.deepEqual(state.unseen, []);
  assert.deepEqual(titles, [
    "outage: 1 sequence is used up, so inserts fail",
    "warning: 3 sequences are nearly used up",
  ]);
  assert.deepEqual(
    problems.flatMap(({ details }) => details),
    [
      "public.spent_id_seq is at 100 %, with 0 left. It fills public.spent.id, of type integer.",
      "public.wide is at 97 %, with 767 left. It fills public.narrow.id, of type public.tiny.",
      "public.widened_id_seq is at 93 %, with 147,483,647 left.",
      "public.down_id_seq is at 91 %, with 1,384 left. It fills public.down.id, of type smallint.",
    ],
  );
  await sql(ids.appUrl, "REVOKE ALL ON wide, fine_id_seq FROM ids_monitor");
  await openSession(t, ids, "BEGIN; LOCK spent; TRUNCATE down RESTART IDENTITY");
  const partly = await examine(ids);
  assert.equal(partly.titles[0], titles[0]);
  assert.deepEqual(partly.state.unseen.toSorted(), [
    "The bot can't see what is left of 1 sequence. Admin: GRANT SELECT ON ALL SEQUENCES IN SCHEMA public TO ids_monitor",
    "The bot can't see what is left of 1 sequence. DDL holds or awaits a lock there.",
  ]);
});

test("an index is invalid only once its build has stopped", async (t) => {
  const [writer, builder] = [await openSession(t, shop), await openSession(t, shop)];
  for (const [text, name] of [
    ["CREATE INDEX CONCURRENTLY by_note ON orders (note)", "by_note"],
    ["REINDEX INDEX CONCURRENTLY orders_pkey", "orders_pkey_ccnew"],
  ]) {
    await writer.client.query("BEGIN; UPDATE orders SET note = ''");
    const { ended } = await builder.start(text);
    assert.deepEqual((await examine(shop)).state.invalidIndexes, []);
    await app(`SELECT pg_cancel_backend(${builder.pid})`);
    await ended;
    await writer.client.query("ROLLBACK");
    const { titles, problems } = await examine(shop);
    assert.deepEqual(titles, ["warning: 1 index is invalid"]);
    assert.ok(problems[0].details[0].startsWith(`public.${name} on public.orders.`));
    await app(`DROP INDEX ${name}`);
  }
});

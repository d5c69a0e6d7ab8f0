// Tests writes in batches through a database's port: keys, refusals, and what could change a row twice.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { createDatabase, onStandby, startDatabaseServer, throughPgbouncer } from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { openDatabase } from "../../support/databases.ts";
import { readValue, requestId } from "../../support/sql-writes.ts";

const server = await startDatabaseServer({ after }, ["timezone=Asia/Kolkata", "datestyle=SQL,DMY"]);
const shop = await createDatabase(
  server,
  "shop",
  "CREATE TYPE size AS ENUM ('s', 'm', 'l'); CREATE DOMAIN code AS varchar(9)",
);
const asApp = (text: string) => sql(shop.appUrl, text);
const reset = (more = "") =>
  asApp(`DROP TABLE IF EXISTS t, other CASCADE; CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0);
    INSERT INTO t SELECT generate_series(1, 20); ${more}`);
const trigger = (when: string, body: string) => `CREATE OR REPLACE FUNCTION f() RETURNS trigger LANGUAGE plpgsql
  AS $$ BEGIN ${body}; RETURN NEW; END $$; CREATE TRIGGER f ${when} ON t FOR EACH ROW EXECUTE FUNCTION f()`;
const bump = "UPDATE t SET n = n + 1";
const changedOnce = () => readValue(shop, "SELECT CASE WHEN max(n) < 2 THEN sum(n) END FROM t");

/** `between` runs after the first commit. `commits` has the sum after each. */
async function runBatches(text: string, { on = shop, done = null, between = "", input = {} } = {}) {
  const { database } = openDatabase(on.entry);
  const statements = await database.readStatements(text);
  const inspected = await database.inspect({ login: "write", text, statements });
  if (isRefusal(inspected)) assert.fail(inspected.message);
  const { tables, effects, definitions, hiddenCode } = inspected;
  const plan = await database.batches.plan(statements[0], tables);
  if (isRefusal(plan)) return plan;
  const found = { tables, effects, definitions, ...(hiddenCode.length > 0 && { hiddenCode }) };
  const commits = [];
  const end = await database.batches.run({
    requestId,
    sql: { text, kind: "write", maxRows: 100, countable: true, timeoutMs: 60_000, ...found, ...input },
    plan,
    rows: 7,
    done,
    clock: systemClock,
    signal: new AbortController().signal,
    idleLimitMs: 60_000,
    beforeCommit: async () => null,
    async afterCommit(sum) {
      if (commits.push(sum) === 1 && between !== "") await asApp(between);
    },
  });
  return { ...end, commits };
}

for (const [columns, values] of [
  ["a uuid PRIMARY KEY", "md5(i::text)::uuid"],
  ["a text NOT NULL UNIQUE", `(ARRAY['É''', 'e\\', '"', 'Z '])[i % 4 + 1] || i`],
  ["a int, b bigint, PRIMARY KEY (a, b)", "i / 16, 9007199254740992 - i"],
  ['"A b" size, b code, c char(4), PRIMARY KEY ("A b", b, c)', "(enum_range(NULL::size))[i % 3 + 1], i % 2, i"],
  ["a timestamptz, b bytea, PRIMARY KEY (a, b)", "now() + i * interval '1 microsecond', '\\x00ff'"],
])
  test(`each row changes once, by the key ${columns}`, async () => {
    await reset(
      `DROP TABLE t; CREATE TABLE t (n int, ${columns}); INSERT INTO t SELECT 0, ${values} FROM generate_series(1, 20) i`,
    );
    const { kind, commits, ...why } = await runBatches(bump);
    assert.equal(kind, "finished", JSON.stringify(why));
    assert.deepEqual([commits.map(({ changed }) => changed.total), await changedOnce()], [[7, 14, 20], "20"]);
  });

test("behind PgBouncer, a partitioned table changes up to the highest key at the start", async (t) => {
  await reset(`DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0) PARTITION BY RANGE (id);
    CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (1) TO (10); CREATE TABLE t2 PARTITION OF t FOR VALUES FROM (10) TO (21);
    INSERT INTO t SELECT generate_series(1, 20)`);
  const between = "CREATE TABLE t3 PARTITION OF t DEFAULT; INSERT INTO t VALUES (21)";
  const { kind } = await runBatches(bump, { between, on: await throughPgbouncer(t, shop) });
  assert.deepEqual([kind, await changedOnce()], ["finished", "20"]);
  assert.match((await runBatches(`${bump} WHERE id IN (SELECT id FROM t1)`)).message, /reads public\.t1/);
});

test("joins, OR and the plan's zone and settings keep their meaning in each batch", async () => {
  await reset(`CREATE TABLE other AS SELECT id FROM t; ${trigger("BEFORE UPDATE", "RAISE WARNING 'seen'")}`);
  const text = `WITH o AS (SELECT id FROM other WHERE id > 2) UPDATE t x SET n = n + current_setting('app.step')::int
    FROM o WHERE o.id = x.id AND current_setting('timezone') = 'Asia/Tokyo' OR x.id = 1`;
  const { commits } = await runBatches(text, { input: { timeZone: "Asia/Tokyo", settings: { "app.step": "1" } } });
  assert.deepEqual([commits.at(-1).warnings, await changedOnce()], [19, "19"]);
});

test("an empty table takes one batch", async () => {
  await reset("TRUNCATE t");
  const { kind, commits } = await runBatches(bump);
  assert.deepEqual([kind, commits.length], ["finished", 1]);
});

test("the total bound of batches counts cascades", async () => {
  await reset("CREATE TABLE other (id int REFERENCES t ON DELETE CASCADE); INSERT INTO other SELECT id FROM t");
  const { cause } = await runBatches("DELETE FROM t", { input: { maxRows: 39 } });
  assert.deepEqual([cause.kind, await readValue(shop, "SELECT count(*) FROM t")], ["too-many-rows", "6"]);
});

test("what batches would change the meaning of is refused by the catalog", async () => {
  for (const [schema, text, why] of [
    ["", "UPDATE t SET id = id + 100", /sets the key/],
    [trigger("BEFORE UPDATE", "NEW.id := NEW.id + 100"), bump, /sets the key/],
    ["CREATE VIEW v AS TABLE t", "UPDATE t SET n = (SELECT max(n) + 1 FROM v)", /reads public\.t,/],
    ["CREATE VIEW v AS TABLE t", "UPDATE v SET n = 1", /is a view/],
    ["ALTER TABLE t DROP CONSTRAINT t_pkey, ADD u int UNIQUE", bump, /has no key/],
    ["REVOKE SELECT ON t FROM shop_write; GRANT SELECT (n) ON t TO shop_write", bump, /has no key/],
    ["CREATE TABLE other () INHERITS (t)", bump, /inherit/],
    ["ALTER TABLE t ADD parent int REFERENCES t ON DELETE SET NULL", "DELETE FROM t", /its own rows/],
    ["CREATE RULE r AS ON UPDATE TO t DO ALSO NOTIFY x", bump, /a rule/],
  ] as const) {
    await reset(schema);
    assert.match((await runBatches(text)).message, why);
  }
});

test("a batch whose hidden code moves a key, or writes other rows of the table, is rolled back", async () => {
  for (const [schema, why] of [
    [trigger("BEFORE UPDATE", "SELECT NEW.id + 100 INTO NEW.id"), /changed the key/],
    [trigger("AFTER UPDATE OF n", "UPDATE t SET id = id + 100 WHERE id = NEW.id"), /wrote to the table itself/],
  ] as const) {
    await reset(schema);
    assert.match((await runBatches(bump)).cause.message, why);
    assert.equal(await changedOnce(), "0");
  }
});

test("a schema that changes between two batches stops them", async () => {
  for (const between of [
    trigger("AFTER UPDATE", "PERFORM 1"),
    "ALTER TABLE t DROP CONSTRAINT t_pkey",
    "ALTER TABLE t ALTER id TYPE text",
    "ALTER TABLE t RENAME TO other; CREATE TABLE t (LIKE other INCLUDING ALL); INSERT INTO t TABLE other",
  ]) {
    await reset();
    assert.match(JSON.stringify((await runBatches(bump, { between })).cause), /schema.(has )?changed/, between);
    assert.equal(await changedOnce(), "7");
  }
});

test("batches that resume from an older copy of the store change no row again", async () => {
  const resume = ({ commits: [first] }) => runBatches(bump, { done: { ...first, resumedAfter: first.transaction.id } });
  await reset();
  const stopped = await runBatches(bump, { input: { maxRows: 7 }, between: "UPDATE t SET n = 0 WHERE id = 8" });
  assert.equal((await resume(stopped)).kind, "finished");
  assert.match((await resume(stopped)).why, /older copy/);
  assert.equal(await changedOnce(), "20");
});

test("after a failover no further batch commits, and the outcome is unknown", async (t) => {
  await reset();
  const { commits } = await runBatches(bump, { input: { maxRows: 7 } });
  const standby = await onStandby(t, shop);
  await standby.server.promote();
  assert.match((await runBatches(bump, { on: standby, done: commits[0] })).why, /failover.*may be lost/);
  assert.equal(await readValue(standby, "SELECT sum(n) FROM t"), "7");
});

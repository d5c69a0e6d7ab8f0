// Tests an owner, hidden columns, undo, batches and runbooks together, with exactly the grants that `init` prints.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { DEMO_ACCOUNT } from "../../demo/runbooks.ts";
import { grantsSql } from "../../src/cli/init/database-grants-sql.ts";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit, waitForRunText } from "../support/runbooks.ts";
import { currentText, hasEnded, isWaitingForLock, readValue, untilTrue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv, withStore } from "../support/test-env.ts";

const shop = await createDatabase(
  await startDatabaseServer({ after }, ["timezone=Asia/Kolkata"]),
  "shop",
  `CREATE TABLE people (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, illness text);
  INSERT INTO people SELECT id, 0, 'heron' FROM generate_series(1, 30) id;
  CREATE MATERIALIZED VIEW totals AS SELECT sum(n) FROM people;
  CREATE TABLE events (id int PRIMARY KEY, at timestamptz DEFAULT '2020-01-01' CHECK (at > '2000-01-01'));
  INSERT INTO events VALUES (1);
  CREATE SCHEMA shop_app; CREATE TABLE shop_app.notes (id int PRIMARY KEY); INSERT INTO notes VALUES (1);
  GRANT USAGE ON SCHEMA shop_app TO shop_write; GRANT SELECT, INSERT, UPDATE, DELETE ON notes TO shop_write`,
);
const limits = { write: { timeout: "3m", lockTimeout: "1m" } };
const entry = { ...shop.entry, limits, owner: "shop_app", hiddenColumns: ["people.illness"], undo: { keepFor: "1h" } };
await sql(shop.adminUrl, grantsSql(entry).join("\n"));

const approvals = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "runs", when: { verbs: "run runbook", databases: "shop", risks: "vacuum" }, approvals },
  { name: "sql", when: { sql: ["read", "write", "ddl"] }, approvals },
  { name: "long", when: { sql: ["write", "ddl"], risks: ["batches", "concurrently", "vacuum"] }, approvals },
];
const steps = [{ name: "tidy", command: "sql shop tidy" }];
const sections = {
  databases: [entry],
  namedQueries: [{ name: "tidy", description: "Tidies", databases: "shop", kind: "ddl", sql: "VACUUM people" }],
  accounts: [{ name: "runbooks", title: "Runbooks", user: DEMO_ACCOUNT }],
  runbooks: [{ name: "tidy", title: "Tidy", version: 1, account: "runbooks", steps }],
  policy: { rules },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
};
const config = (text: string) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
await testEnv.startBot({ pace: noRateLimit });

const directTexts = () => testEnv.slack.directMessages(ana).map(messageText).join("\n");

async function start(command: string) {
  const card = await requestChange(testEnv, ana, command);
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  const end = async () => {
    await eventually("its end", () => hasEnded(currentText(testEnv, card)));
    return currentText(testEnv, card);
  };
  return { id: idOf(card), asked, end };
}

async function run(command: string) {
  const started = await start(command);
  return { ...started, ended: await started.end() };
}

test("a write in the owner's schema has an undo", async () => {
  const { id, asked } = await run("sql shop --rows 1 -- DELETE FROM notes WHERE id = 1");
  assert.match(asked, /Undo: +possible/);
  assert.match((await run(`undo ${id}`)).ended, /is done/);
});

test("a plain copy of a hidden column is refused, and so is a new column's backfill without its grant", async () => {
  const ask = (text: string) => sendCommand(testEnv, ana, `sql shop --dry-run --max-rows 30 -- ${text}`);
  for (const query of [
    "SELECT * FROM people",
    "TABLE people",
    "SELECT p FROM people p",
    "SELECT lower(illness) FROM people",
  ])
    assert.match(await ask(`CREATE TABLE old AS ${query}`), /may copy public.people.illness/);
  assert.match(await ask("CREATE TABLE old AS SELECT n, count(*) FROM people GROUP BY n"), /Dry run/);
  const script = (grant: string) =>
    `ALTER TABLE people ADD tier int; ${grant} UPDATE people SET tier = 1 WHERE tier IS NULL`;
  const [grant] = /GRANT SELECT.*;/.exec(await ask(script("")));
  assert.match((await run(`sql shop --max-rows 30 -- ${script(grant)}`)).ended, /is done/);
  await sql(shop.adminUrl, "CREATE VIEW ill AS TABLE people");
  assert.match(await ask("SELECT id FROM ill"), /nothing of public.ill.*only the other columns/s);
  await sql(shop.adminUrl, "DROP VIEW ill");
});

test("an undo keeps its write's zone after the database's has changed", async () => {
  const { id } = await run("sql shop --rows 1 -- DELETE FROM events WHERE id = 1");
  await sql(shop.adminUrl, "ALTER DATABASE shop SET timezone = 'America/Lima'");
  const { asked, ended } = await run(`undo ${id}`);
  assert.match(asked, /Asia\/Kolkata/);
  assert.match(ended, /is done/);
});

test("REFRESH runs as the owner, and the card says so", async () => {
  const { asked, ended } = await run("sql shop --max-rows 0 -- REFRESH MATERIALIZED VIEW totals");
  assert.match(ended, /is done/);
  assert.match(asked, /REFRESH runs as shop_app/);
});

test("an error of the owner's DDL or maintenance quotes no hidden column", async () => {
  for (const [text, error] of [
    ["ALTER TABLE people ADD CONSTRAINT one UNIQUE (illness)", 'index "one"'],
    ["ALTER TABLE people ALTER illness TYPE int USING ILLNESS::int", "invalid input syntax"],
    ["CREATE UNIQUE INDEX CONCURRENTLY two ON people (lower(illness))", 'index "two"'],
  ] as const) {
    await run(`sql shop -- ${text}`);
    await eventually("its error", () => directTexts().includes(error));
  }
  await sql(shop.appUrl, "DROP INDEX two");
  assert.doesNotMatch(directTexts(), /heron/);
});

test("the card says that code can take the owner's role, which ends with its statement", async () => {
  const { asked, ended } = await run(
    "sql shop --max-rows 1 -- DO $$ BEGIN SET ROLE shop_app; END $$; SELECT illness FROM people WHERE id = 1",
  );
  assert.match(ended, /Rolled back.*42501/s);
  assert.match(asked, /code can take the role shop_app.*hidden columns/);
});

test("batches continue after a restart, and the audit log names who stops them", async (t) => {
  const [second, third] = [await openClient(t, shop.appUrl), await openClient(t, shop.appUrl)];
  await second.query("BEGIN; SELECT FROM people WHERE id = 15 FOR UPDATE");
  await third.query("BEGIN; SELECT FROM people WHERE id = 25 FOR UPDATE");
  const { id, end } = await start("sql shop --batch 10 --max-rows 30 -- UPDATE people SET n = n + 1");
  await untilTrue(shop, isWaitingForLock);
  await testEnv.stopBot();
  await second.query("ROLLBACK");
  await testEnv.startBot({ pace: noRateLimit });
  await untilTrue(shop, "(SELECT sum(n) = 20 FROM people)");
  await sendCommand(testEnv, ben, `cancel ${id} because of the load`);
  assert.match(await end(), /Partly done\. Committed 2 batches/);
  assert.match(await sendCommand(testEnv, ben, `audit ${id}`), /ben\s+asked to stop it/);
});

test("stopping a run stops its maintenance", async (t) => {
  await (await openClient(t, shop.appUrl)).query("BEGIN; LOCK people IN SHARE MODE");
  const { id } = await start("run runbook tidy");
  await untilTrue(shop, isWaitingForLock);
  await sendCommand(testEnv, ana, `stop run ${id}`);
  const ended = await waitForRunText(testEnv, id, /was stopped \(run /);
  assert.match(ended, /Not undone: “tidy”/);
  assert.equal(await readValue(shop, `SELECT ${isWaitingForLock}`), "false");
  assert.deepEqual(testEnv.faults, []);
});

test("a halt at a takeover stops batches and an index, and their cards say what is left", async (t) => {
  const holder = await openClient(t, shop.appUrl);
  await holder.query("BEGIN; SELECT FROM people WHERE id = 15 FOR UPDATE; INSERT INTO events VALUES (2)");
  const batches = await start("sql shop --batch 10 --max-rows 30 -- UPDATE people SET n = n + 2");
  const index = await start("sql shop -- CREATE INDEX CONCURRENTLY by_time ON events (at)");
  await untilTrue(shop, "(SELECT count(*) = 2 FROM pg_stat_activity WHERE wait_event_type = 'Lock')");
  await testEnv.stopBot();
  await withStore(testEnv.directory, (store) => store.transact((tx) => tx.settings.set("halted", { by: "ben" })));
  await testEnv.startBot({ pace: noRateLimit });
  assert.match(await batches.end(), /Partly done\. Committed 1 batch.*halted/s);
  assert.match(await index.end(), /halted.*Left invalid: public\.by_time/s);
});

// Tests DO blocks, temporary tables and views that hide rows, with exactly the grants that `init` prints.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { eventually } from "../faults/history/fleet.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue, withWrites } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const grants = { owner: "shop_app" };
const shop = await createDatabase(
  await startDatabaseServer({ after }),
  "shop",
  `CREATE TABLE books (id serial PRIMARY KEY, isbn text CONSTRAINT one_isbn UNIQUE, copies int);
  INSERT INTO books (isbn) VALUES ('a'), ('b'), ('c');
  CREATE VIEW own_books AS SELECT * FROM books WHERE isbn = current_user;
  CREATE VIEW new_books AS SELECT id, current_date FROM books;
  CREATE VIEW own_ids AS SELECT id FROM own_books`,
  grants,
);

const block = (body: string) => `DO $$ BEGIN ${body} END $$`;
const addColumn = (name: string) => block(`ALTER TABLE books ADD ${name} int;`);
const query = { description: "Migrates", databases: "shop", kind: "ddl", maxRows: 0 };
const namedQueries = [
  { ...query, name: "add-shelf", sql: addColumn("shelf"), asOwner: true },
  { ...query, name: "add-floor", sql: addColumn("floor") },
];
const withDatabases = withWrites(
  { ...shop, entry: { ...shop.entry, ...grants, allowAsOwner: true } },
  { ...shop, entry: { ...shop.entry, ...grants, name: "strict" } },
);
const config = (text: string) => stringify({ ...parse(withDatabases(text)), namedQueries });
const testEnv = await startTestEnv({ after }, { config, slack: { limits: "off" } });
await testEnv.startBot({ pace: noRateLimit });

const ask = (command: string) => sendCommand(testEnv, ana, `sql ${command}`);

async function run(command: string) {
  const card = await requestChange(testEnv, ana, `sql ${command}`);
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  return { asked, ended: currentText(testEnv, card) };
}

test("a guarded migration is offered with --as-owner, and then does its work", async () => {
  const guard = "SELECT FROM information_schema.constraint_column_usage WHERE constraint_name = 'one_isbn'";
  const text = block(`IF EXISTS (${guard}) THEN ALTER TABLE books DROP CONSTRAINT one_isbn; END IF;`);
  assert.match(await ask(`shop --max-rows 0 -- ${text}`), /holds DDL.*sql shop .*--as-owner.* -- DO/s);

  const { asked, ended } = await run(`shop --max-rows 0 --as-owner -- ${text}`);
  assert.match(asked, /not bound by hidden columns, or by row security/);
  assert.match(asked, /All of it runs as shop_app, and it returns no rows/);
  assert.match(ended, /is done/);
  assert.equal(await readValue(shop, "SELECT count(*) FROM pg_constraint WHERE conname = 'one_isbn'"), "0");
});

test("Guarantee (policy): --as-owner needs the database's key, and a named query takes it only from its entry", async () => {
  assert.match(await ask(`strict --max-rows 0 --as-owner -- ${addColumn("x")}`), /does not let scripts.*allowAsOwner/s);
  assert.match(await ask("shop add-floor --as-owner"), /fixes the role of add-floor/);
  assert.match(await ask("shop --max-rows 1 --as-owner -- TABLE books"), /returns no rows, and this SQL only reads/);
  assert.match((await run("shop add-shelf")).ended, /is done/);
});

test("as the owner, a script keeps its bound, and all of its statements are the owner's", async () => {
  const all = block("UPDATE books SET copies = 1;");
  assert.match((await run(`shop --max-rows 2 --as-owner -- ${all}`)).ended, /At most 2 rows.*changed 3 rows/);

  await run(`shop --max-rows 4 --as-owner -- ${all}; UPDATE books SET isbn = current_user WHERE id = 1`);
  assert.equal(await readValue(shop, "SELECT isbn FROM books WHERE id = 1"), "shop_app");
});

test("where the flag can't be added, a block is refused only if it has no way to run its DDL", async () => {
  assert.match(await ask("shop add-floor"), /holds DDL.*“asOwner: true” in add-floor/s);
  assert.match(await ask(`strict --max-rows 0 -- ${addColumn("x")}`), /holds DDL.*allowAsOwner/s);

  const withRole = block("SET LOCAL ROLE shop_app; ALTER TABLE books ADD x int;");
  assert.match(await ask(`strict --dry-run --max-rows 0 -- ${withRole}`), /Dry run/);

  await sql(shop.adminUrl, "GRANT CREATE ON SCHEMA public TO shop_write");
  assert.match(await ask(`strict --dry-run --max-rows 0 -- ${block("CREATE TABLE t ();")}`), /Dry run/);
  await sql(shop.adminUrl, "REVOKE CREATE ON SCHEMA public FROM shop_write");
});

test("a block that changes nothing as the login warns, also beside a statement that changes a row", async () => {
  const idle = block("UPDATE books SET copies = 2 WHERE false;");
  const { ended } = await run(`shop --max-rows 1 -- UPDATE books SET copies = 3 WHERE id = 2; ${idle}`);
  assert.match(ended, /with a warning.*changed nothing in this database.*Without --as-owner/s);

  const busy = block("UPDATE books SET copies = 2 WHERE id = 2;");
  assert.doesNotMatch((await run(`shop --max-rows 1 -- ${busy}`)).ended, /warning/i);
});

test("a block that fails for a right names the flag", async () => {
  assert.match((await run(`shop --max-rows 0 -- ${block("TRUNCATE books;")}`)).ended, /42501.*Without --as-owner/s);
});

test("a read of a view whose rows depend on the login says so", async () => {
  const read = async (views: string) => (await run(`shop -- SELECT 1 FROM ${views} LIMIT 1`)).ended;
  assert.match(await read("information_schema.triggers"), /information_schema.triggers may have hidden.*\\d TABLE/s);
  assert.match(await read("information_schema.role_table_grants"), /role_table_grants may have hidden/);
  assert.match(await read("own_ids, pg_settings"), /pg_settings and public.own_books may have hidden/);
  assert.doesNotMatch(await read("new_books, information_schema.columns, pg_stats"), /warning/i);

  await sql(shop.appUrl, "CREATE SCHEMA other; CREATE TABLE other.unseen (id int)");
  assert.match(await read("information_schema.columns"), /columns may have hidden/);
});

test("so does a block that reads one as the login, although it changes a row", async () => {
  const counting = (from: string) => block(`UPDATE books SET copies = (SELECT count(*) FROM ${from}) WHERE id = 2;`);
  const write = async (flags: string, from: string) =>
    (await run(`shop --max-rows 1 ${flags} ${counting(from)}`)).ended;
  assert.match(await write("--", "INFORMATION_SCHEMA.Triggers"), /with a warning.*triggers may have hidden/s);
  assert.match(await write("--", "own_ids"), /public.own_books may have hidden/);
  assert.doesNotMatch(await write("--as-owner --", "information_schema.triggers"), /with a warning/);
});

test("a read of its session's settings or identity says that they are the bot's", async () => {
  const reads = ["SHOW lock_timeout", "SELECT current_setting('jit')", "SELECT 1 FROM pg_settings", "SELECT user"];
  for (const text of reads) assert.match((await run(`shop -- ${text}`)).ended, /the bot's own session/, text);
  assert.doesNotMatch((await run("shop -- SELECT current_date, version()")).ended, /own session/);
});

test("a temporary table is the login's, and may not hide another table", async () => {
  const { asked, ended } = await run("shop -- CREATE TEMP TABLE picked (id int) ON COMMIT DROP");
  assert.match(asked, /Temporary tables belong to the bot's login/);
  assert.doesNotMatch(asked, /runs as shop_app|New objects/);
  assert.match(ended, /is done/);

  assert.match(await ask("shop -- CREATE TEMP TABLE books (id int) ON COMMIT DROP"), /name of an existing table/);
  assert.match(await ask("shop -- CREATE TEMP TABLE picked (id int)"), /outlive.*ON COMMIT DROP/s);

  const renamed = "CREATE TEMP TABLE picked (id int) ON COMMIT DROP; ALTER TABLE picked RENAME TO books";
  assert.match(await ask(`shop -- ${renamed}`), /new name for a temporary table/);
});

test("a block that runs as the owner can fill a temporary table with a serial column", async () => {
  const created = "CREATE TEMP TABLE picked (id serial) ON COMMIT DROP";
  const { ended } = await run(
    `shop --as-owner --max-rows 1 -- ${created}; ${block("INSERT INTO picked DEFAULT VALUES;")}`,
  );
  assert.match(ended, /is done/);
});

test("a write that may not read a sequence names the grant", async () => {
  await sql(shop.adminUrl, "REVOKE SELECT ON books_id_seq FROM shop_write");
  const text = "UPDATE books SET copies = (SELECT last_value FROM books_id_seq) WHERE id = 1";
  assert.match(await ask(`shop --max-rows 1 -- ${text}`), /GRANT SELECT ON SEQUENCE public.books_id_seq TO shop_write/);
});

test("so do setval() and TRUNCATE, and that grant is enough", async () => {
  for (const text of ["SELECT setval('books_id_seq', 9)", "TRUNCATE books"]) {
    const command = `shop --max-rows 0 -- ${text}`;
    const refusal = await ask(command);
    const [grant] = /GRANT .* TO shop_write;/.exec(refusal) ?? assert.fail(refusal);

    await sql(shop.adminUrl, grant);
    assert.match((await run(command)).ended, /is done/);
  }
});

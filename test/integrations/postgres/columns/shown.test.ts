// Tests which statements would show a hidden column where the grants don't hide it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readHiddenColumns } from "../../../../src/integrations/postgres/columns/exposure.ts";
import { findShown } from "../../../../src/integrations/postgres/columns/shown.ts";
import { listNames, readTablesIn } from "../../../../src/integrations/postgres/columns/tables.ts";
import { shop } from "../../../commands/databases/shop.ts";
import { inCatalog, resetDatabase, session } from "../in-process.ts";
import { assertRows, statement } from "../statements/read.ts";

const entry = { ...shop, hiddenColumns: ["users.salary", "users.bonus", "patients.name"] };
const path = ["pg_catalog", "public"];
const tables = `CREATE TABLE teams (id int PRIMARY KEY, n int);
  CREATE TABLE patients (id int, name int UNIQUE);
  CREATE TABLE users (id int REFERENCES teams ON DELETE CASCADE, name text, salary int,
    bonus int GENERATED ALWAYS AS (salary / 10) STORED, next int GENERATED ALWAYS AS (id + 1) STORED);
  CREATE VIEW pay AS SELECT id, salary AS amount, salary > 0 AS is_paid FROM users;
  CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'`;

const openUsers = "GRANT SELECT ON users TO writer";
const open = (name) => `public.${name}, where the grants don't hide the hidden columns`;
const readsUsers = `reads ${open("users")}`;
const block = "DO $$ BEGIN NULL; END $$";

/** Returns the check of a statement on the tables above, after `setUp`. */
async function startChecking(setUp, asOwner = false) {
  await resetDatabase(`${tables}; ${setUp}`);
  const hidden = await inCatalog(() => readHiddenColumns(session, entry));
  return (text) =>
    inCatalog(async () => {
      const one = await statement(text);
      const find = await readTablesIn(session, listNames([one]), path);
      return findShown(session, one, { hidden, find, path, asOwner });
    });
}

async function assertShown(setUp, rows) {
  const check = await startChecking(setUp);
  await assertRows(rows, async (text) => (await check(text))?.why ?? null);
}

test("where the grants hide the columns, the server is left to enforce them", () =>
  assertShown("GRANT SELECT (id) ON users TO writer", [
    ["SELECT salary FROM users", null],
    [block, null],
    ["CREATE TABLE totals AS SELECT total()", null],
  ]));

test("no statement may take rows from a table whose hidden columns are granted", () =>
  assertShown(openUsers, [
    ["SELECT salary FROM users", readsUsers],
    ["INSERT INTO teams SELECT id, salary FROM users", readsUsers],
    ["CREATE TABLE copied AS TABLE users", readsUsers],
    ["UPDATE pg_class SET relpages = (SELECT salary FROM users)", readsUsers],
    ["SELECT id FROM teams", null],
    ["CREATE VIEW staff AS TABLE users", null],
  ]));

test("a write to such a table may name only its other columns, and return nothing", () =>
  assertShown(openUsers, [
    ["UPDATE users SET name = upper(name) WHERE id = 1", null],
    ["UPDATE users SET id = salary", readsUsers],
    ["UPDATE users SET name = users::text", readsUsers],
    ["UPDATE users AS id SET name = (id.*)::text", readsUsers],
    ["DELETE FROM users RETURNING id", readsUsers],
  ]));

test("a write may reach such a table by a cascade, but not through a view", () =>
  assertShown(openUsers, [
    ["DELETE FROM teams WHERE n = 1", null],
    ["UPDATE pay SET id = amount", readsUsers],
  ]));

test("a write is refused if a granted hidden column is in a unique key", async () => {
  const text = "UPDATE patients SET id = 1";
  await assertShown("GRANT SELECT ON patients TO writer", [[text, `reads ${open("patients")}`]]);
  await assertShown(openUsers, [[text, null]]);
});

test("the other login's grants count only for the plan of a write", () =>
  assertShown("GRANT SELECT ON users TO reader", [
    ["SELECT salary FROM users", null],
    ["EXPLAIN DELETE FROM users WHERE salary > 1", readsUsers],
  ]));

test("a view of a hidden column may be read only if it is granted by column", async () => {
  const text = "SELECT is_paid FROM pay";
  await assertShown("GRANT SELECT ON pay TO writer", [[text, `reads ${open("pay")}`]]);
  await assertShown("GRANT SELECT (is_paid) ON pay TO writer", [[text, null]]);
});

test("the grants to mend are those of both logins, on the table that is read", async () => {
  const check = await startChecking("GRANT SELECT ON users, patients TO reader, writer");
  const { toMend } = await check("TABLE users");
  const grants = toMend.map(({ relation, login }) => `${login} on ${relation}`);
  assert.deepEqual(grants, ["reader on public.users", "writer on public.users"]);
});

test("a block could read any granted column, so it passes only if it is approved to run as the owner", async () => {
  await assertShown(openUsers, [[block, `is a DO block, which could read ${open("users")}`]]);
  const checkAsOwner = await startChecking(openUsers, true);
  assert.equal(await checkAsOwner(block), null);
});

test("statistics may be read unless they cover a granted hidden column, and never be copied", async () => {
  await assertShown(openUsers, [["TABLE pg_stats", `reads pg_catalog.pg_stats, which has values of ${open("users")}`]]);
  await assertShown("GRANT SELECT ON pay TO writer", [["TABLE pg_stats", null]]);
  await assertShown("", [
    ["SELECT attname INTO copied FROM pg_stats", "copies from pg_catalog.pg_stats, which has values of hidden columns"],
  ]);
});

test("a function counts if the statement calls it, but not as a table's default", () =>
  assertShown(`${openUsers}; ALTER TABLE teams ALTER n SET DEFAULT total()`, [
    ["SELECT total()", `calls public.total(), which could read ${open("users")}`],
    ["INSERT INTO teams VALUES (total())", `calls public.total(), which could read ${open("users")}`],
    ["INSERT INTO teams VALUES (1)", null],
  ]));

const leaves = (column) => `may leave values of a hidden column in public.users.${column}`;

test("a change of type may not fill another column from a hidden one", () =>
  assertShown("", [
    ["ALTER TABLE users ALTER name TYPE text USING salary::text", leaves("name")],
    ["ALTER TABLE users ALTER name TYPE text USING users::text", leaves("name")],
    ["ALTER TABLE users ALTER salary TYPE bigint USING salary * 100", null],
    ["ALTER TABLE users ALTER name TYPE text USING upper(name), ADD CHECK (salary > 0)", null],
    ["ALTER TABLE teams ALTER n TYPE text USING teams::text", null],
    ["ALTER TABLE missing ALTER n TYPE int USING salary", null],
  ]));

test("a hidden generated column must keep its expression", () =>
  assertShown("", [
    ["ALTER TABLE users ALTER bonus DROP EXPRESSION", leaves("bonus")],
    ["ALTER TABLE users ALTER next DROP EXPRESSION", null],
  ]));

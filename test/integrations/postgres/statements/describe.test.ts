// Tests the command and the kind of statements that resemble harmless ones, or that hold another statement.
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertRows, refusal, statement } from "./read.ts";

test("only EXPLAIN takes the command of its inner statement into its own", () =>
  assertRows(
    [
      ["EXPLAIN (COSTS off) DELETE FROM t", "EXPLAIN DELETE"],
      ["CREATE TABLE x AS SELECT 1", "CREATE TABLE AS"],
      ["CREATE VIEW v AS SELECT 1", "CREATE VIEW"],
    ],
    async (text) => (await statement(text)).command,
  ));

test("nextval() keeps a statement countable only if that inserts or updates rows", () =>
  assertRows(
    [
      ["INSERT INTO t VALUES (nextval('s'))", null],
      ["UPDATE t SET id = nextval('s')", null],
      ["DELETE FROM t WHERE id = nextval('s')", "nextval()"],
    ],
    async (text) => (await statement(text)).uncountable,
  ));

test("a statement that changes rows or locks a table is a write", () =>
  assertRows(
    [
      ["DELETE FROM t", "write"],
      ["WITH d AS (DELETE FROM t) SELECT 1", "write"],
      ["LOCK t", "write"],
      ["EXPLAIN DELETE FROM t", "read"],
    ],
    async (text) => (await statement(text)).kind,
  ));

test("a foreign table that reads a file of the server is refused", async () => {
  const { code, message } = await refusal("CREATE FOREIGN TABLE f (a text) SERVER files OPTIONS (filename 'rows.csv')");
  assert.equal(code, "sql-refused");
  assert.match(message, /^The option filename is refused/);
});

// Tests that the kinds, risks and title of SQL say no less than its text does.
import assert from "node:assert/strict";
import { test } from "node:test";
import { draftSql } from "../../../src/commands/databases/sql/draft.ts";
import { buildInput } from "../../../src/commands/databases/sql/input.ts";
import { assertRows, statements } from "../../integrations/postgres/statements/read.ts";

const limits = { timeoutMs: 1_000, maxTimeoutMs: 1_000, maxRows: 10 };
const entry = { name: "shop", environment: "production", workloads: [], limits: { read: limits, write: limits } };

async function plan(text: string) {
  const read = await statements(text);
  const input = buildInput(entry, { source: { text }, maxRows: 1 }, read);
  return { input, ...draftSql({ entry, input, statements: read, inspection: null, backup: null }, {}) };
}

test("DDL that changes rows is a write too, and needs a bound", async () => {
  const gone = "WITH gone AS (DELETE FROM t RETURNING *)";
  for (const text of [`CREATE TABLE x AS ${gone} TABLE gone`, `${gone} SELECT 1 INTO x`, `${gone} DELETE FROM pg_x`]) {
    const { kind, otherKinds } = (await plan(text)).input;
    assert.deepEqual([kind, otherKinds], ["ddl", ["write"]], text);
    assert.match(buildInput(entry, { source: { text } }, await statements(text)).message, /needs --max-rows/);
  }
  assert.equal((await plan("CREATE RULE r AS ON INSERT TO t DO DELETE FROM u")).input.otherKinds, undefined);
});

test("DDL that deletes data has the risk data-loss, also where it names no table to drop", () =>
  assertRows(
    [
      ["DROP TABLE t", "t"],
      ["DROP SCHEMA a, b CASCADE", "schema a, schema b"],
      ["ALTER TABLE s.t ADD a int, DROP note", "column s.t.note"],
      ["DROP OWNED BY app", "the tables that its roles own"],
      ["DROP EXTENSION postgis", "extension postgis"],
      ["DROP TYPE mood CASCADE", "any column that CASCADE reaches"],
      ...["DROP SCHEMA a", "DROP TYPE mood", "DROP INDEX i CASCADE", "ALTER TABLE t DROP CONSTRAINT c"].map(
        (text) => [text, null] as const,
      ),
    ],
    async (text) =>
      /: (.*)\.$/.exec((await plan(text)).risks.find(({ kind }) => kind === "data-loss")?.says)?.[1] ?? null,
  ));

test("a title does not name a milder command than the one that runs", () =>
  assertRows(
    [
      ["EXPLAIN ANALYZE WITH d AS (DELETE FROM t) SELECT 1", "a write on t"],
      ["WITH d AS (DELETE FROM t) INSERT INTO t VALUES (1)", "a write on t"],
      ["WITH d AS (UPDATE t SET a = 1) SELECT FROM t FOR UPDATE", "a write on t"],
      ["WITH d AS (DELETE FROM t) SELECT 1 INTO x", "DDL and a write"],
      ["EXPLAIN ANALYZE DELETE FROM t", "EXPLAIN ANALYZE DELETE on t"],
      ["MERGE INTO t USING u ON true WHEN MATCHED THEN DELETE", "MERGE on t"],
      ["TRUNCATE t", "TRUNCATE on t"],
      ["SELECT FROM t FOR UPDATE", "SELECT FOR UPDATE on t"],
    ],
    async (text) => (await plan(text)).title.replace(/^Run | in database shop$/g, ""),
  ));

// Tests how statements are sorted, and what is found in them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";
import { sortedCases } from "./cases.ts";
import { lockCases } from "./lock-cases.ts";
import { moreCases } from "./more-cases.ts";
import { assertRows, dotted, refusal, statement, statements } from "./read.ts";

test("Guarantee (input): SQL is sorted or refused by what it does, whatever it looks like", async () => {
  assert.ok(sortedCases.length >= 120);
  await assertRows([...sortedCases, ...moreCases], async (text) => {
    const read = await sqlParser.readStatements(text);
    if (isRefusal(read)) return read.message.split(" is refused")[0] ?? "";
    // Each statement is sent by itself, so its text alone must mean the same.
    for (const one of read) assert.deepEqual({ ...(await statement(one.text)), line: one.line }, one);
    return read.map(({ kind, uncountable }) => `${kind}${uncountable === null ? "" : "!"}`).join(" ");
  });
});

test("a refusal names the statement, its line, and what to do instead", async () => {
  const { code, message, hint } = await refusal("UPDATE t SET a = 1;\r\nSAVEPOINT a;");
  assert.deepEqual(
    [code, message, hint],
    [
      "sql-refused",
      "SAVEPOINT is refused in the statement at line 2: it controls the transaction, and a request has only one.",
      "Put one BEGIN first and one COMMIT last, or ROLLBACK for a dry run. Send each transaction by itself.",
    ],
  );
  assert.match((await refusal("SELECT pg_cancel_backend(1)")).hint, /db (kill|slow)/);
});

test("each statement has its exact text and its line, also after characters of several bytes", async () => {
  const text = "/* é */ SELECT 'é😀;' ;;\r\n-- 日本\n(SELECT /* in */ U&\"ü\") -- end\n; SELECT 'a'\n'b' /* z */ ";
  assert.deepEqual(
    (await statements(text)).map(({ text, line }) => [text, line]),
    [
      ["SELECT 'é😀;'", 1],
      ['(SELECT /* in */ U&"ü")', 3],
      ["SELECT 'a'\n'b'", 4],
    ],
  );
});

test("commands have the names of the manual", () =>
  assertRows(
    [
      ["explain analyze delete from t", "EXPLAIN ANALYZE DELETE"],
      ["select 1 from t for share", "SELECT FOR SHARE"],
      ["drop materialized view v", "DROP MATERIALIZED VIEW"],
      ["alter table t rename a to b", "ALTER TABLE"],
      ["alter index i set (fillfactor = 50)", "ALTER INDEX"],
      ["create table t as select 1", "CREATE TABLE AS"],
      ["create aggregate a (int) (sfunc = f, stype = int)", "CREATE AGGREGATE"],
      ["alter schema s owner to r", "ALTER SCHEMA"],
      ["revoke r from u", "REVOKE"],
    ],
    async (text) => (await statement(text)).command,
  ));

test("the relations that are written, read and defined are told apart", () =>
  assertRows(
    [
      ['UPDATE Shop."Orders" o SET a = 1 FROM b JOIN c USING (id)', "update shop.Orders | b c | "],
      ["INSERT INTO t TABLE s ON CONFLICT (a) DO UPDATE SET b = 1", "insert t, update t | s | "],
      ["INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING", "insert t |  | "],
      ["MERGE INTO t USING s ON t.a = s.a WHEN MATCHED THEN DELETE", "merge t, delete t | s | "],
      ["WITH t AS (DELETE FROM u USING v RETURNING 1) DELETE FROM t", "delete t, delete u | v | "],
      ["TRUNCATE a, b.c", "truncate a, truncate b.c |  | "],
      ["WITH t AS (TABLE t), u AS (TABLE t) SELECT FROM u, public.u", " | public.u t | "],
      ["WITH RECURSIVE t AS (TABLE t) TABLE t", " |  | "],
      ["SELECT FROM (WITH t AS (SELECT) TABLE t) x, t TABLESAMPLE system (1)", " | t | "],
      ["SELECT FROM a x FOR UPDATE OF x", " | a | "],
      ["SELECT * INTO copy FROM t", " | t | copy"],
      ["CREATE RULE r AS ON INSERT TO t DO DELETE FROM u", " |  | t"],
      ["DROP TRIGGER x ON s.t", " |  | s.t"],
      ["ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES u", " |  | t"],
    ],
    async (text) => {
      const { writes, reads, defines } = await statement(text);
      const written = writes.map(({ operation, relation }) => `${operation} ${dotted(relation)}`).join(", ");
      return [written, reads.map(dotted).join(" "), defines.map(dotted).join(" ")].join(" | ");
    },
  ));

test("functions, fields, operators, types and parameters are listed once each", async () => {
  const found = await statement(
    `UPDATE t SET a = App.F($2::app.money[], lower(t.total)), b = json_value(c, '$')
     WHERE a OPERATOR(app.===) $1 AND b BETWEEN $1 AND date '2026-01-01' RETURNING lower(a)`,
  );
  assert.deepEqual(
    [found.functions, found.operators, found.types].map((names) => names.map(dotted)),
    [
      ["app.f", "lower", "json_value"],
      ["app.===", ">=", "<="],
      ["app.money", "date"],
    ],
  );
  assert.deepEqual([found.fields, found.parameters], [["total"], [1, 2]]);
  assert.deepEqual((await statement("CREATE FUNCTION f(int) RETURNS int RETURN $1")).parameters, []);
});

test("RETURNING, CASCADE, hidden code and what can be explained are noticed", () =>
  assertRows(
    [
      ["DELETE FROM t RETURNING *", ["hasReturning", "canExplain"]],
      ["WITH d AS (DELETE FROM t RETURNING *) TABLE d", ["canExplain"]],
      ["TRUNCATE t CASCADE", ["hasCascade"]],
      ["ALTER TABLE t DROP a CASCADE", ["hasCascade"]],
      ["CREATE TABLE t (a int REFERENCES u ON DELETE CASCADE)", []],
      ["DO ''", ["hasHiddenCode"]],
      ["CALL p()", ["hasHiddenCode"]],
      ["EXPLAIN SELECT 1", []],
    ],
    async (text) => {
      const found = await statement(text);
      return (["hasReturning", "hasCascade", "hasHiddenCode", "canExplain"] as const).filter((flag) => found[flag]);
    },
  ));

test("a WHERE that may let every row through is noticed", () => {
  const where = (outcome: string | null, conditions: readonly string[]) =>
    conditions.map((condition) => [`DELETE FROM t USING u WHERE ${condition}`, outcome] as const);
  return assertRows<string | null>(
    [
      ["UPDATE t SET a = (SELECT 1 FROM u WHERE u.id = 1)", "no-where"],
      ["DELETE FROM t -- WHERE id = 1", "no-where"],
      ["MERGE INTO t USING u ON true WHEN MATCHED THEN DELETE", "always-true"],
      ["MERGE INTO t USING u ON t.a = u.a WHEN NOT MATCHED BY SOURCE THEN DELETE", "no-where"],
      ["MERGE INTO t USING u ON t.a = u.a WHEN MATCHED THEN DELETE", null],
      ...where("always-true", ["true", "1 = 1", "0 = 0", "'a' = 'a'", "2 > 1.5", "NOT false", "'t'", "1::bool"]),
      ...where("always-true", ["id = id", "id = 1 OR 1 = 1", "a LIKE '%'", "(1 <> 2) IS TRUE", "a != 1 OR a != 2"]),
      ...where("always-true", ["a IS NULL OR a IS NOT NULL", "a IS NOT DISTINCT FROM a"]),
      ...where("unrelated-where", ["u.id = 1", "EXISTS (SELECT * FROM v)", "now() > '2020-01-01'", "id = 1 OR $1"]),
      ...where("always-true", ["id IN (SELECT id FROM t)", "t.id IN (SELECT x.id FROM t x ORDER BY 1)"]),
      ...where("unrelated-where", ["EXISTS (SELECT FROM t WHERE t.id = 4)", "EXISTS (SELECT FROM t x WHERE id = 4)"]),
      ...where(null, ["id IN (SELECT id FROM t LIMIT 3)", "id IN (SELECT up FROM t)", "id IN (SELECT id FROM v)"]),
      ...where(null, ["EXISTS (SELECT FROM t x WHERE x.a = t.a)", "id = (SELECT max(id) FROM t)"]),
      ...where(null, ["id = 1", "1 = 1 AND id = 1", "false", "1 = 0", "t.id = u.id", "a LIKE 'a%'", "a = 1 OR a = 2"]),
    ],
    async (text) => (await statement(text)).writes.at(-1)?.everyRow ?? null,
  );
});

test("locks have the documented modes", () =>
  assertRows(lockCases, async (text) =>
    (await statement(text)).locks.map(({ relation, mode }) => `${dotted(relation)} ${mode}`).join(", "),
  ));

test("a lock says whom it blocks", () =>
  assertRows(
    [
      ["SELECT FROM t", "ddl: blocks only DDL"],
      ["SELECT FROM t FOR UPDATE", "rows: blocks writes to the same rows"],
      ["DELETE FROM t", "rows: blocks writes to the same rows"],
      ["CREATE INDEX ON t (a)", "writes: blocks all writes"],
      ["REINDEX TABLE t", "everything: blocks all writes, and nearly all reads"],
      ["TRUNCATE t", "everything: blocks all reads and writes"],
    ],
    async (text) => (await statement(text)).locks.map(({ blocks, effect }) => `${blocks}: ${effect}`).join(),
  ));

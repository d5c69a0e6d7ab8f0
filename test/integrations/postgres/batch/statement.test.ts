// Tests which statements run in batches, and how a range is added to them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readMatching } from "../../../../src/integrations/postgres/batch/matching.ts";
import { rangeCondition } from "../../../../src/integrations/postgres/batch/range.ts";
import { readBatchStatement } from "../../../../src/integrations/postgres/batch/statement.ts";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";

const read = async (text: string) => readBatchStatement((await sqlParser.readStatements(text))[0]);

test("the range narrows the statement's own WHERE, and no other", async () => {
  for (const [text, start] of [
    ["DELETE FROM t; -- all", "DELETE FROM t WHERE "],
    ["UPDATE t SET a = 'é where (' where b OR c -- old", "UPDATE t SET a = 'é where (' where ( b OR c) AND "],
    ["UPDATE t SET a = t.where", "UPDATE t SET a = t.where WHERE "],
    ["UPDATE t SET a = (SELECT 1 WHERE b LIMIT 1)", "UPDATE t SET a = (SELECT 1 WHERE b LIMIT 1) WHERE "],
  ])
    assert.equal((await read(text)).start, start);
});

test("a statement that would mean something else in batches is refused", async () => {
  for (const [text, why] of [
    ["DELETE FROM t RETURNING id", /return no rows/],
    ["DELETE FROM t WHERE id IN (SELECT id FROM u LIMIT 5)", /LIMIT/],
    ["DELETE FROM t USING u TABLESAMPLE SYSTEM (1)", /TABLESAMPLE/],
    ["WITH gone AS (DELETE FROM u) DELETE FROM t", /repeat the write/],
    ["UPDATE t SET a = setval('s', 1)", /setval/],
  ] as const)
    assert.match((await read(text)).message, why);
});

test("the time and subqueries are named as differences", async () => {
  for (const value of ["now()", "current_date", "'today'::date"])
    assert.match((await read(`UPDATE t SET a = ${value}`)).differences.join(), /later in each batch/);
  assert.match((await read("UPDATE t SET a = (SELECT random())")).differences.join(), /subqueries/);
  assert.deepEqual((await read("UPDATE t SET a = lower(b)")).differences, []);
});

test("a range within one tenant names that tenant, so that its index scan ends", () => {
  const { text, values } = rangeCondition({ table: "t", key: ["a", "b"] }, { after: ["7", "1"], upTo: ["7", "9"] });
  assert.equal(text.replaceAll(/OPERATOR\(pg_catalog\.|[()"]/g, ""), "t.a = $1 AND t.b > $2 AND t.b <= $3");
  assert.deepEqual(values, ["7", "1", "9"]);
});

test("the rows that still match are counted with a join only if the statement has one", async () => {
  for (const [text, source] of [
    ["UPDATE t SET a = 1 FROM u WHERE b", 'FROM "t" WHERE EXISTS (SELECT FROM  u WHERE b)'],
    ["UPDATE t SET a = u.distinct FROM u WHERE b", 'FROM "t" WHERE EXISTS (SELECT FROM  u WHERE b)'],
    ["UPDATE t SET a = 1 WHERE a IS DISTINCT FROM 1", 'FROM "t" WHERE a IS DISTINCT FROM 1'],
    // In upper case this name is USING.
    ["DELETE FROM t WHERE usıng", 'FROM "t" WHERE usıng'],
  ]) {
    const [statement] = await sqlParser.readStatements(text);
    assert.equal(readMatching(statement.text).source, source);
  }
});

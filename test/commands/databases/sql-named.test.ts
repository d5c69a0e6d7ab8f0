// Tests which named queries may run, and that a name never goes with free SQL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseSql } from "../../../src/commands/databases/sql/named.ts";
import { checkQuery, findBrokenQueries } from "../../../src/commands/databases/sql/named-check.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { sqlParser } from "../../../src/integrations/postgres/statements/index.ts";
import { shop } from "./shop.ts";

const database = { entry: shop, readStatements: sqlParser.readStatements };
const named = (kind, sql) => ({ name: "tidy", databases: ["shop"], parameters: [], kind, sql, maxRows: 1 });

test("a placeholder is refused only in DDL in which PostgreSQL binds no value", async () => {
  for (const [kind, sql, why] of [
    ["ddl", "ALTER TABLE orders ALTER n SET DEFAULT {n}", "PostgreSQL binds no value in ALTER TABLE, at line 1."],
    ["ddl", "SELECT * INTO archive FROM orders WHERE id = {id}", null],
    ["ddl", "CALL tidy({id})", null],
    ["read", "EXPLAIN SELECT * FROM orders WHERE id = {id}", null],
  ])
    assert.equal(await checkQuery(named(kind, sql), shop, sqlParser), why, sql);
});

test("a numbered parameter is refused, whatever its number", async () => {
  for (const parameter of ["$1", "$10001"])
    assert.equal(
      await checkQuery(named("read", `SELECT {id}, ${parameter}`), shop, sqlParser),
      `It has ${parameter}. Write a parameter's name in braces instead.`,
    );
});

test("a named query whose SQL does more than its entry says does not run", async () => {
  const { code, message } = await chooseSql([named("read", "DELETE FROM orders")], database, { query: "tidy" });
  assert.deepEqual(
    [code, message],
    ["sql-refused", "tidy can't run. Its entry has the kind read, but its SQL has the kind write."],
  );
});

test("free SQL is refused together with a name or with values", async () => {
  const choose = (args) => chooseSql([named("read", "SELECT 1")], database, { statement: "SELECT 2", ...args });
  assert.deepEqual((await choose({})).source, { text: "SELECT 2" });
  for (const args of [{ query: "tidy" }, { values: [{ key: "id", value: "1" }] }]) {
    const { code, message } = await choose(args);
    assert.deepEqual([code, message], ["bad-argument", "A name or KEY=VALUE can't go with SQL of your own."]);
  }
});

test("a named query is refused with --as-owner, since its entry fixes its role", async () => {
  const choose = (asOwner) => chooseSql([named("read", "SELECT 1")], database, { query: "tidy", asOwner });
  assert.equal((await choose(false)).source.name, "tidy");
  assert.equal((await choose(true)).message, "The configuration fixes the role of tidy.");
});

test("a named query is checked for each of its databases, and for no other", async () => {
  const refusal = refuse("sql-refused", "Not in billing.", "");
  const readStatements = async (text, options) =>
    options.entry.name === "billing" ? refusal : sqlParser.readStatements(text, options);
  const databases = [shop, { ...shop, name: "billing" }];
  const findBroken = (own) => {
    const namedQueries = [{ ...named("read", "SELECT 1"), databases: own }];
    return findBrokenQueries({ namedQueries, databases }, { readStatements });
  };

  assert.deepEqual(await findBroken(["shop"]), []);
  assert.deepEqual(await findBroken(["shop", "billing"]), [{ name: "tidy", why: refusal.message }]);
});

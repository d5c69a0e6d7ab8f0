// Tests what the text of SQL puts into its plan, and which limits on rows and time it may have.
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildInput } from "../../../src/commands/databases/sql/input.ts";
import { statements } from "../../integrations/postgres/statements/read.ts";
import { shop } from "./shop.ts";

const inputOf = async (text, wanted = {}) => buildInput(shop, { source: { text }, ...wanted }, await statements(text));

const [read, write] = ["SELECT * FROM orders", "DELETE FROM orders WHERE id = 1"];

test("only statements that run code are named as hidden code", async () => {
  assert.equal((await inputOf(write, { maxRows: 1 })).hiddenCode, undefined);
  const { hiddenCode } = await inputOf(`${write}; CALL tidy(); DO $$ BEGIN END $$`, { maxRows: 1 });
  assert.deepEqual(hiddenCode, ["CALL", "DO block"]);
});

test("CALL is decided as DDL and as a write, since a procedure can do both", async () => {
  const { kind, otherKinds } = await inputOf("CALL tidy()", { maxRows: 1 });
  assert.deepEqual([kind, otherKinds], ["ddl", ["write"]]);
});

test("a parameter without a value is refused", async () => {
  const { code, message } = await inputOf("SELECT * FROM orders WHERE id = $1");
  assert.deepEqual([code, message], ["sql-refused", "The parameter $1 has no value."]);
});

test("a plan lists the locks that block the application, and not those that block only DDL", async () => {
  const { locks } = await inputOf("INSERT INTO archive SELECT * FROM orders", { maxRows: 1 });
  assert.deepEqual(locks, ["archive: blocks writes to the same rows"]);
});

test("a read that names no limits gets those of its database", async () => {
  const { maxRows, timeoutMs } = await inputOf(read);
  assert.deepEqual([maxRows, timeoutMs], [100, 5_000]);
});

test("limits beyond those of the database are refused", async () => {
  for (const [text, wanted, says] of [
    [read, { maxRows: 101 }, /may return at most 100 rows, not 101/],
    [write, { maxRows: 11 }, /may change at most 10 rows, not 11/],
    [read, { maxRows: 0 }, /A read returns at least 1 row/],
    [read, { timeoutMs: 0 }, /A read .* takes a --timeout from 1s/],
    [read, { timeoutMs: 60_001 }, /A read .* takes a --timeout from 1s/],
    [write, { maxRows: 1, timeoutMs: 30_001 }, /A write .* takes a --timeout from 1s/],
  ]) {
    const { code, message } = await inputOf(text, wanted);
    assert.equal(code, "bad-argument", `${says}`);
    assert.match(message, says);
  }
});

test("a write may have the highest limits of its database, and a bound of no rows", async () => {
  for (const maxRows of [0, 10]) {
    const input = await inputOf(write, { maxRows, timeoutMs: 30_000 });
    assert.deepEqual([input.maxRows, input.timeoutMs], [maxRows, 30_000]);
  }
});

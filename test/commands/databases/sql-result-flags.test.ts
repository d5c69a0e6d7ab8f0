// Tests `--rows`, `--write` and `--json`, and how many rows a write may return.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlPlaces } from "../../../src/changes/database-places.ts";
import { sqlChange } from "../../../src/changes/drafts/database.ts";
import { buildInput } from "../../../src/commands/databases/sql/input.ts";
import { withReturnedRows } from "../../../src/commands/databases/sql/returned-rows.ts";
import { sqlParser } from "../../../src/integrations/postgres/statements/index.ts";
import { shop } from "./shop.ts";

const write = "DELETE FROM orders WHERE id = 1";
const build = async (text, flags) =>
  buildInput(shop, { source: { text }, ...flags }, await sqlParser.readStatements(text));

test("a flag that does not fit its SQL is refused", async () => {
  for (const [text, flags, message] of [
    [write, { rows: 1, maxRows: 2 }, /differ/],
    [write, { rows: 999_999_999 }, /may change at most/],
    [write, { rows: 1, json: true }, /returns no rows/],
    ["SELECT refund(3)", { rows: 1 }, /this is a read/],
    ["SELECT refund(3)", { write: true }, /needs --max-rows/],
    ["TABLE orders", { write: true, maxRows: 1 }, /calls no function/],
  ])
    assert.match((await build(text, flags)).message, message);
});

test("a SELECT that runs as a write must pass the rules for writes and for reads", async () => {
  const { kind, otherKinds, maxRows } = await build("SELECT refund(3)", { write: true, rows: 1 });
  assert.deepEqual([kind, otherKinds, maxRows], ["write", ["read"], 1]);
});

test("a SELECT beside a write gets a read's limit only under the same rules, and never after its approval", async () => {
  const text = `${write}; TABLE orders`;
  const [input, statements] = [await build(text, { maxRows: 1 }), await sqlParser.readStatements(text)];
  const small = { kind: "allow", rules: ["small"] };
  for (const [forMany, approved, limit] of [
    [small, undefined, 500],
    [{ kind: "deny" }, undefined, undefined],
    [{ kind: "approvals", rules: ["large"] }, undefined, undefined],
    [small, [sqlChange(shop, input, "")], undefined],
  ]) {
    const decide = async (asked) => (sqlPlaces([{}], asked).some(({ sql }) => sql.rows > 10) ? forMany : small);
    const chosen = await withReturnedRows(input, { statements, readLimit: 500, approved, decide });
    assert.equal(chosen.maxReturnedRows, limit);
  }
});

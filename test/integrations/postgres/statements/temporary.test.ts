// Tests which temporary tables a script may create, and which of its statements count as changing one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertRows, refusal, statement, statements } from "./read.ts";

const create = "CREATE TEMP TABLE ids (id int) ON COMMIT DROP";

test("a temporary table is accepted only if it ends with the transaction and names no schema", async () => {
  for (const text of [create, "CREATE TEMP TABLE ids ON COMMIT DROP AS SELECT 1"])
    assert.equal((await statement(text)).temporary, "creates");

  for (const text of [
    "CREATE TEMP TABLE ids (id int)",
    "CREATE TEMP TABLE ids ON COMMIT DELETE ROWS AS SELECT 1",
    "CREATE TEMP TABLE pg_temp.ids (id int) ON COMMIT DROP",
    "CREATE TEMP TABLE ids ON COMMIT DROP AS TABLE pg_temp.other",
  ])
    assert.match((await refusal(text)).message, /^A temporary object is refused/);
});

test("a statement changes a temporary table only if it names no other", () =>
  assertRows(
    [
      ["CREATE INDEX ON ids (id)", "changes"],
      ["ANALYZE ids", "changes"],
      ["DROP TABLE ids", "changes"],
      ["DROP TABLE ids, orders", undefined],
      ["DROP TABLE public.ids", undefined],
      ["ANALYZE", undefined],
      ["CREATE TABLE ids (id int) ON COMMIT DROP", undefined],
    ],
    async (text) => (await statements(`${create}; ${text}`))[1].temporary,
  ));

test("a temporary table keeps its name, while its columns and other tables may be renamed", async () => {
  const { message } = await refusal(`${create}; ALTER TABLE ids RENAME TO orders`);
  assert.match(message, /^A new name for a temporary table is refused/);
  await statements(`${create}; ALTER TABLE ids RENAME id TO n; ALTER TABLE orders RENAME TO former`);
});

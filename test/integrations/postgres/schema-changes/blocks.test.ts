// Tests which DO blocks are reported to have changed nothing, or to have perhaps taken rows back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { watchBlocks } from "../../../../src/integrations/postgres/schema-changes/blocks.ts";
import { readCounts } from "../../../../src/integrations/postgres/write/count.ts";

const inTable = ["16400", "public.orders", "f", "1", "0", "0"];
const inTemporary = ["16500", "pg_temp_3.ids", "f", "1", "0", "0"];
const inCatalog = ["1259", "pg_catalog.pg_class", "t", "0", "1", "0"];
const unchanged = { kind: "compared", changes: [], otherCatalogs: [] };

/** Runs two blocks. Only that of line 2 writes a row. */
async function runBlocks(row, { body = "", comparison = unchanged } = {}) {
  const rows = [];
  const transaction = { useCatalog: async () => {}, query: async () => ({ rows }) };
  const blocks = watchBlocks(transaction, { sql: {} }, async (_text, { written }) => rows.push(...written));
  const text = `DO $$ BEGIN PERFORM tidy(); ${body} END $$`;

  await blocks.send({ line: 1, text }, text, { written: [] });
  await blocks.send({ line: 2, text }, text, { written: [row] });
  return { idle: blocks.listIdle(comparison, await readCounts(transaction)), catching: blocks.listCatching() };
}

test("a block has changed nothing unless its rows outlast the transaction", async () => {
  assert.deepEqual((await runBlocks(inTable)).idle, [1]);
  assert.deepEqual((await runBlocks(inTemporary)).idle, [1, 2]);
});

test("a block that wrote to the catalog has changed nothing only if the schema is known to be the same", async () => {
  for (const [comparison, idle] of [
    [unchanged, [1, 2]],
    [{ ...unchanged, changes: [{ kind: "created" }] }, [1]],
    [{ ...unchanged, otherCatalogs: ["pg_cast"] }, [1]],
    [{ kind: "unknown" }, [1]],
  ])
    assert.deepEqual((await runBlocks(inCatalog, { comparison })).idle, idle);
});

test("a block may have taken rows back if it wrote some and catches errors", async () => {
  const body = "EXCEPTION WHEN others THEN NULL;";
  assert.deepEqual((await runBlocks(inTable, { body })).catching, [2]);
  assert.deepEqual((await runBlocks(inCatalog, { body })).catching, []);
  assert.deepEqual((await runBlocks(inTable, { body: "RAISE EXCEPTION 'no';" })).catching, []);
});

// Tests what a write checks and reports about the schema before COMMIT.
import assert from "node:assert/strict";
import { test } from "node:test";
import { resetDatabase } from "../in-process.ts";
import { write } from "./in-process.ts";

const orders = "CREATE TABLE orders (id int); GRANT ALL ON orders TO writer";

test("a script is rolled back if IF NOT EXISTS takes an invalid index for built", async () => {
  const create = "CREATE INDEX IF NOT EXISTS by_id ON orders (id)";
  await resetDatabase(`${orders}; ${create}; RESET ROLE;
    UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'by_id'::regclass`);

  assert.deepEqual((await write(create)).end, { kind: "invalid-index", names: ["public.by_id"] });
  assert.equal((await write(`DROP INDEX by_id; ${create}`)).end, "committed");
});

test("only a write with DDL reports on the schema", async () => {
  await resetDatabase(orders);
  assert.equal((await write("INSERT INTO orders VALUES (1)")).report.schema, undefined);
  assert.deepEqual((await write("DO $$ BEGIN NULL; END $$")).report.schema.idleBlocks, [1]);
});

test("row security gets a warning where rows are read, but not where a view is only defined", async () => {
  await resetDatabase(`${orders}; ALTER TABLE orders ENABLE ROW LEVEL SECURITY`);
  const warning = "Warning: row security on public.orders may have hidden rows from this login.";

  for (const [text, caveats] of [
    ["DELETE FROM orders WHERE id = 1", [warning]],
    ["DO $$ BEGIN DELETE FROM orders; END $$", [warning]],
    ["CREATE VIEW recent AS TABLE orders", []],
    ["COMMENT ON TABLE orders IS 'Never DELETE FROM orders'", []],
  ])
    assert.deepEqual((await write(text)).report.caveats, caveats, text);
});

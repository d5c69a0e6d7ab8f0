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

const secured = `${orders}; ALTER TABLE orders ENABLE ROW LEVEL SECURITY`;

test("Guarantee (databases): A write is rolled back if row security applies, unless its plan names a view", async () => {
  await resetDatabase(secured);
  const hidden = "PERFORM set_config('row_' || 'security', 'on', true)";

  for (const [text, why] of [
    ["DELETE FROM orders WHERE id = 1", /^Row security on orders applies to the statement at line 1.*--login-view/],
    ["DO $$ BEGIN DELETE FROM orders; END $$", /^Row security on orders applies/],
    [`DO $$ BEGIN ${hidden}; DELETE FROM orders; END $$`, /^Its code turned row_security on/],
  ]) {
    for (const settings of [{}, { work_mem: "8MB" }, { row_security: "on" }, { "app.tenant": "" }])
      assert.match((await write(text, { plan: { settings } })).end.message ?? "committed", why, text);

    const { end, report } = await write(text, { plan: { loginView: true } });
    assert.deepEqual([end, report.caveats], ["committed", []], text);
  }
});

test("with a tenant, row security gets a warning where rows are read, but not where a view is only defined", async () => {
  await resetDatabase(secured);
  const warning = "Warning: row security on public.orders may have hidden rows from this login.";

  for (const [text, caveats] of [
    ["DELETE FROM orders WHERE id = 1", [warning]],
    ["DO $$ BEGIN DELETE FROM orders; END $$", [warning]],
    ["CREATE VIEW recent AS TABLE orders", []],
    ["COMMENT ON TABLE orders IS 'Never DELETE FROM orders'", []],
  ])
    assert.deepEqual((await write(text, { plan: { settings: { "app.tenant": "7" } } })).report.caveats, caveats, text);
});

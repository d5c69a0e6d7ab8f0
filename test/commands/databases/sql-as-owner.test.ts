// Tests when a DO block may run as the tables' owner, and when one with DDL is refused without that.
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildInput } from "../../../src/commands/databases/sql/input.ts";
import { checkBlockDdl } from "../../../src/commands/databases/sql/session/as-owner.ts";
import { statements } from "../../integrations/postgres/statements/read.ts";
import { shop } from "./shop.ts";

const ddl = "ALTER TABLE orders ADD note text";
const block = `DO $$ BEGIN ${ddl}; END $$`;
const allowed = { owner: "migrator", allowAsOwner: true };

const asOwner = async (text, settings) =>
  buildInput({ ...shop, ...settings }, { source: { text }, maxRows: 1, asOwner: true }, await statements(text));

test("a block runs as the owner only if its database names one and allows that", async () => {
  assert.equal((await asOwner(block, allowed)).asOwner, true);
  for (const settings of [{}, { owner: "migrator" }, { allowAsOwner: true }])
    assert.equal((await asOwner(block, settings)).message, "Database shop does not let DO blocks run as its owner.");
});

test("--as-owner is refused for SQL without a block", async () => {
  assert.match((await asOwner("DELETE FROM orders", allowed)).message, /^Only a DO block can be run as the owner/);
});

test("where --as-owner is not allowed, a block with DDL is refused only if it can't get the rights for it", async () => {
  const check = async (text, session) =>
    checkBlockDdl({ entry: shop, input: {}, statements: await statements(text), session });

  assert.match((await check(block, { lacksDdlRights: true })).message, /holds DDL, but would run as the bot's login/);
  assert.equal(await check(block, {}), null);
  assert.equal(await check(`DO $$ BEGIN SET LOCAL ROLE migrator; ${ddl}; END $$`, { lacksDdlRights: true }), null);
});

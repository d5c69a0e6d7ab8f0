// Tests when a script may run as the tables' owner, and when a block with DDL is refused without that.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlRisks } from "../../../src/changes/drafts/database.ts";
import { buildInput } from "../../../src/commands/databases/sql/input.ts";
import { checkBlockDdl } from "../../../src/commands/databases/sql/session/as-owner.ts";
import { listQueryReach } from "../../../src/features/databases/model/query-reach.ts";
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
    assert.equal((await asOwner(block, settings)).message, "Database shop does not let scripts run as its owner.");
});

test("Guarantee (policy): As the owner, any script is DDL, a write and hidden code, and returns no rows", async () => {
  for (const text of ["DELETE FROM orders RETURNING *", "SELECT tidy()", ddl, `TABLE orders; ${block}`]) {
    const input = await asOwner(text, allowed);
    assert.deepEqual([input.kind, input.otherKinds], ["ddl", ["write"]], text);
    assert.ok(
      sqlRisks(input).some(({ kind }) => kind === "hidden-code"),
      text,
    );
  }
});

test("--as-owner is refused for a plain read and for maintenance", async () => {
  assert.match((await asOwner("TABLE orders", allowed)).message, /this SQL only reads/);
  assert.match((await asOwner("VACUUM orders", allowed)).message, /runs as migrator anyway/);
});

test("an approval that gave the owner's role only to blocks does not cover a whole script", async () => {
  const { hiddenCode } = await asOwner(`${block}; DELETE FROM orders`, allowed);
  assert.notDeepEqual(hiddenCode, ["DO block"]);

  const query = { database: "shop", name: "tidy", version: "1", owner: "migrator" };
  assert.notDeepEqual(listQueryReach({ ...query, asOwner: true }), listQueryReach(query));
});

test("where --as-owner is not allowed, a block with DDL is refused only if it can't get the rights for it", async () => {
  const check = async (text, session) =>
    checkBlockDdl({ entry: shop, input: {}, statements: await statements(text), session });

  assert.match((await check(block, { lacksDdlRights: true })).message, /holds DDL, but would run as the bot's login/);
  assert.equal(await check(block, {}), null);
  assert.equal(await check(`DO $$ BEGIN SET LOCAL ROLE migrator; ${ddl}; END $$`, { lacksDdlRights: true }), null);
});

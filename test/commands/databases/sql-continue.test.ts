// Tests the plan of `--continue`, and when it is refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import { planRest } from "../../../src/commands/databases/sql/continue.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { sqlParser } from "../../../src/integrations/postgres/statements/index.ts";
import { shop } from "./shop.ts";

const id = "r-4k7m2qx";
const byId = { table: "public.orders", key: ["id"], timeoutMs: 5_000, differences: [] };
const partlyDone = {
  sql: { text: "DELETE FROM orders", maxRows: 10, timeoutMs: 60_000 },
  batches: { size: 2, plan: byId },
  digest: "a",
  total: 4,
};
const inspection = {
  tables: [],
  effects: [],
  hiddenCode: [],
  findings: { hasTriggers: false, hasRowSecurity: false, hiddenFunctions: [] },
  definitions: "",
};

/** `present` is how the database would divide the table now. */
function plan({ args, stopped = partlyDone, present = byId } = {}) {
  const database = {
    entry: shop,
    readStatements: sqlParser.readStatements,
    inspect: async () => inspection,
    batches: { plan: async () => present },
  };
  const policy = { simulate: async () => ({ places: [] }), decide: async () => ({ kind: "allow" }) };
  const ports = { policy, stoppedBatches: async () => stopped };
  return planRest(ports, { database, id, args: { database: "shop", continue: id, ...args } }, {});
}

test("the rest has the same statement, what is left of the bound, and the digest of where it stopped", async () => {
  const { text, maxRows, batches } = (await plan()).changes[0].input;
  assert.deepEqual([text, maxRows, batches.continues], ["DELETE FROM orders", 6, { request: id, digest: "a" }]);
});

test("the rest takes new limits, and ignores arguments that were not given", async () => {
  const args = { maxRows: 9, batch: 3, timeout: 30_000, query: undefined, asOwner: false };
  const { maxRows, batches, timeoutMs } = (await plan({ args })).changes[0].input;
  assert.deepEqual([maxRows, batches.size, timeoutMs], [9, 3, 30_000]);
});

test("the rest keeps the login's view of its batches, or asks for it", async () => {
  const stopped = { ...partlyDone, sql: { ...partlyDone.sql, loginView: true } };
  for (const asked of [{ stopped }, { args: { loginView: true } }]) {
    const { title, changes } = await plan(asked);
    assert.equal(changes[0].input.loginView, true);
    assert.match(title, /only the rows that row security shows/);
  }
});

test("the rest is refused together with SQL, a named query or another flag", async () => {
  for (const args of [{ statement: "DELETE FROM users" }, { query: "tidy" }, { asOwner: true }])
    assert.match((await plan({ args })).message, /^--continue takes no SQL/);
});

test("the rest is refused if its statement now has another table or key", async () => {
  for (const other of [{ table: "archive.orders" }, { key: ["number"] }]) {
    const { message } = await plan({ present: { ...byId, ...other } });
    assert.equal(message, `The table or its key has changed since ${id}.`);
  }
});

test("the requester is told why there is no rest, or why it is beyond the database's limits", async () => {
  const taken = refuse("no-history", "It was already continued.", "");
  assert.deepEqual(await plan({ stopped: taken }), taken);
  assert.match((await plan({ args: { maxRows: 11 } })).message, /may change at most 10 rows/);
});

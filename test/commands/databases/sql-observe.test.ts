// Tests that a database is asked about SQL only if the policy could permit it, and what its answer refuses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { observeSql } from "../../../src/commands/databases/sql/observe.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { sqlParser } from "../../../src/integrations/postgres/statements/index.ts";
import { shop } from "./shop.ts";

const write = "DELETE FROM orders WHERE id = 1";

/** `logins` are those with which the database was asked. */
async function observe(text, decision, tables = []) {
  const logins = [];
  const inspect = async ({ login }) => {
    logins.push(login);
    return {
      tables,
      effects: [],
      hiddenCode: [],
      findings: { hasTriggers: false, hasRowSecurity: false, hiddenFunctions: [] },
      definitions: "",
      estimate: 1,
    };
  };
  const database = { entry: shop, readStatements: sqlParser.readStatements, inspect };
  const policy = { simulate: async () => ({ places: [] }), decide: async () => decision };
  return { observed: await observeSql({ policy }, { database, source: { text }, maxRows: 1 }, {}), logins };
}

test("the database is not asked about SQL that the policy denies", async () => {
  const { observed, logins } = await observe(write, { kind: "deny" });
  assert.deepEqual([observed.inspection, logins], [null, []]);
});

test("SQL that the policy can't decide is refused, and the database is not asked", async () => {
  const down = refuse("identity-unknown", "The directory does not answer.", "Try again in a moment.");
  assert.deepEqual(await observe(write, down), { observed: down, logins: [] });
});

test("permitted SQL is inspected with its own login, and only a write tells of the last backup", async () => {
  for (const [text, login, backup] of [
    [write, "write", "Last backup: not known to the bot."],
    ["SELECT * FROM orders", "read", null],
  ]) {
    const { observed, logins } = await observe(text, { kind: "allow" });
    assert.deepEqual([logins, observed.backup], [[login], backup]);
  }
});

test("a temporary table is refused if the catalog has a table of its name", async () => {
  const text = "CREATE TEMP TABLE picked ON COMMIT DROP AS SELECT 1 AS id; DELETE FROM orders USING picked";
  const foundAs = async (name) => (await observe(text, { kind: "allow" }, [{ name }])).observed;

  assert.equal((await foundAs("picked")).input.hasTemporaryTables, true);
  assert.match((await foundAs("public.picked")).message, /has the name of an existing table or view/);
});

// The hint of a denial of SQL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuseDenied } from "../../../src/dispatch/decide/denied.ts";
import { withSqlHint } from "../../../src/features/databases/denied-sql.ts";

function hintFor(input: object, verb = "sql"): string {
  const decision = { kind: "deny", code: "over-limit", rule: "small", reason: "It is too much." } as const;
  const denial = refuseDenied(decision, { verb, agent: "claude" });
  const change = {
    kind: "effect",
    effect: "sql",
    on: "shop",
    database: {},
    input: { countable: true, tables: [], ...input },
  };
  return withSqlHint(denial, { changes: [change] }).hint;
}

test("can-i asks about the denied SQL, for the same agent", () => {
  const hint = hintFor({ kind: "write", maxRows: 3 });
  assert.equal(hint, "Rule: small. Details: `/ops can-i sql shop --sql write --max-rows 3 --agent claude`");
});

test("what no bound covers is named instead of can-i", () => {
  const hint = hintFor({ kind: "ddl", maxRows: null });
  assert.equal(hint, "Rule: small. No bound on rows covers DDL. An admin can add a rule without one.");
});

test("another verb's can-i stays", () => {
  assert.equal(hintFor({ kind: "write", maxRows: 3 }, "run"), "Rule: small. Details: `/ops can-i run --agent claude`");
});

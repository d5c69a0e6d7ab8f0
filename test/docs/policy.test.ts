// docs/policy/policy.md names every word that there is, and no other.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { variableTypes } from "../../src/approvals/cel/types.ts";
import { ruleCondition } from "../../src/config/sections/conditions.ts";
import { ruleLimits as limits } from "../../src/config/sections/policy.ts";

const page = readFileSync("docs/policy/policy.md", "utf8");

function section(title: string): string {
  return page.split(/^## /m).find((part) => part.startsWith(title)) ?? assert.fail(`no section ${title}`);
}

/** The code words of the table's cells of one column. */
function column(title: string, index: number): readonly string[] {
  const [table = ""] = /^\|.*?(?=\n\n)/ms.exec(section(title)) ?? [];
  const rows = table.split("\n").slice(2);
  return rows.flatMap((row) =>
    [...(row.split("|")[index] ?? "").matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? ""),
  );
}

test("every condition stands in its table", () => {
  assert.deepEqual([...column("Conditions", 2)].sort(), Object.keys(ruleCondition.properties).sort());
});

test("every limit stands in its table", () => {
  assert.deepEqual(column("Limits", 1), Object.keys(limits.properties));
});

test("every name of an expression stands in its table, with its fields", () => {
  assert.deepEqual([...column("CEL expressions", 1)].sort(), Object.keys(variableTypes).sort());
  for (const [name, type] of Object.entries(variableTypes)) {
    if (type.kind !== "object") continue;
    const row =
      section("CEL expressions")
        .split("\n")
        .find((line) => line.startsWith(`| \`${name}\``)) ?? "";
    for (const field of Object.keys(type.fields)) assert.ok(row.includes(`\`${field}`), `${name}.${field}`);
  }
});

// Tests that --until passes no rule on --since, and that a real name wins over `audit export`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withCsvWish } from "../../src/commands/record/audit-csv.ts";
import { withPeriodStart } from "../../src/dispatch/plan/read-question.ts";

test("the policy is told of a start that --until alone sets", () => {
  const since = (name: string, args: Record<string, string>) =>
    withPeriodStart({ action: { name, params: { since: {}, until: {} } } }, args).since;
  assert.equal(since("search", { until: "30d" }), "before 30d");
  assert.equal(since("search", { since: "2h", until: "1h" }), "2h");
  assert.equal(since("search", {}), undefined);
  assert.equal(since("audit", { until: "30d" }), undefined);
});

test("“export” and “csv” ask for a file, unless they are names or a run reads them", async () => {
  const read = async (filter: string, names: readonly string[] = [], context = {}) => {
    const log = { search: async ({ words }) => ({ kind: names.includes(words) ? "found" : "nothing" }) };
    const args = await withCsvWish(log, { filter, csv: false }, context);
    return `${args.filter}${args.csv ? " --csv" : ""}`;
  };
  assert.equal(await read("export shop"), "shop --csv");
  assert.equal(await read("shop csv"), "shop --csv");
  assert.equal(await read("export restart", ["export"]), "export restart");
  assert.equal(await read("shop csv", ["csv"]), "shop csv");
  assert.equal(await read("export", [], { stepOf: {} }), "export");
});

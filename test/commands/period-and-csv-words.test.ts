// Tests that no date and no --until passes a rule on --since, and that a real name wins over `audit export`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withCsvWish } from "../../src/commands/record/audit-csv.ts";
import { periodFlags } from "../../src/core/verbs/period-flags.ts";
import { withPeriodStart } from "../../src/dispatch/plan/period-start.ts";

test("Guarantee (policy): A rule on “since” sees a date as the duration that reaches back to it", () => {
  const { since: sinceFlag, until: untilFlag } = periodFlags({ note: "", example: "" });
  const context = { now: Date.parse("2026-12-21T10:30:20Z"), person: { zone: "Europe/Berlin" } };
  const since = (name: string, typed: Record<string, string>) => {
    const args = { since: sinceFlag.read(typed.since), until: untilFlag.read(typed.until) };
    return withPeriodStart({ action: { name, params: { since: {}, until: {} } }, args }, typed, context).since;
  };
  assert.equal(since("search", { since: "9am" }), "151m");
  assert.equal(since("search", { since: "1 december", until: "2 december" }), "21d");
  assert.equal(since("search", { until: "30d" }), "before 30d");
  assert.equal(since("search", { until: "november" }), "before 21d");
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

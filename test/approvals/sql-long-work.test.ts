// Tests which rules permit maintenance and batches, and that an older replica leaves their plans alone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkBreakGlassScope } from "../../src/approvals/policy/break-glass.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { sqlChange, sqlRisks } from "../../src/changes/drafts/database.ts";
import { canIDatabaseArgs } from "../../src/commands/access/can-i-database.ts";
import { sqlDetails } from "../../src/core/records/sql.ts";
import { planSchema } from "../../src/dispatch/known-version.ts";
import { planScope } from "../../src/dispatch/plan/question.ts";
import { loadErrors, loadRules, outcome } from "./yaml-policy.ts";

const plans = [
  { kind: "ddl", maintenance: { task: "analyze", risk: null } },
  { kind: "ddl", maintenance: { task: "create-index", risk: "concurrently" } },
  { kind: "ddl", maintenance: { task: "vacuum", risk: "vacuum" } },
  { kind: "ddl", maintenance: { task: "vacuum", risk: "vacuum-full" } },
  { kind: "write", batches: { size: 10 }, maxRows: 1_000 },
].map((work) => {
  const sql = { format: 2, text: "", maxRows: null, countable: true, timeoutMs: 1, tables: [], ...work };
  return {
    changes: [sqlChange({ name: "shop", environment: "production", workloads: [] }, sql, "r-1")],
    risks: sqlRisks(sql),
  };
});
const who = { userId: "U1", groups: ["platform"], assurance: "directory", subject: null };
const asked = { verb: "sql", typed: "sql", verbKind: "change", who, args: {}, dryRun: false, now: 0 };
const questions = plans.map((plan) => ({
  ...asked,
  ...planScope(plan, { environmentOf: () => "", clustersOf: () => [] }),
}));
const rule = (when: string, effect = "allow: true") => `{ name: old, when: { ${when} }, ${effect} }`;
const naming = "{ name: long, when: { sql: [write, ddl], risks: [concurrently, vacuum, batches] }, allow: true }";

test("Guarantee (policy): CONCURRENTLY, VACUUM and batches need a rule that names them, and what restricts their kind holds", () => {
  const approved = "approvals: { count: 1, from: leads }";
  for (const [rules, expected] of [
    [[rule("sql: [write, ddl]")], "allowed, no-rule, no-rule, no-rule, no-rule"],
    [[rule("sql: [write, ddl]", approved)], "1 of leads, no-rule, no-rule, no-rule, no-rule"],
    [[naming], "no-rule, allowed, allowed, no-rule, allowed"],
    [[naming, rule("sql: ddl", approved)], "1 of leads, 1 of leads, 1 of leads, no-rule, allowed"],
    [[naming, rule("sql: write", "deny: Not here.")], "no-rule, old, old, no-rule, old"],
    [[naming, rule("sql: write", "allow: true, limits: { rows: 10 }")], "no-rule, allowed, allowed, no-rule, old"],
  ] as const) {
    const { policy } = loadRules(rules);
    assert.equal(questions.map((one) => outcome(decidePolicy(policy, one))).join(", "), expected, rules.join());
  }
});

test("break-glass runs only the long SQL that it lists", () => {
  const permitted = (more: string) => {
    const section = `breakglass: { groups: platform, notifyChannels: "#c", review: { group: platform }, when: { sql: [write, ddl] }, ${more} }`;
    const { breakGlass } = loadRules([rule("verbs: breakglass")], section).policy;
    return questions.map((one) => checkBreakGlassScope(breakGlass, one, "") === null);
  };
  assert.deepEqual(permitted(""), [true, false, false, false, false]);
  assert.deepEqual(permitted("longSql: [vacuum, batches]"), [true, false, true, false, true]);
  assert.throws(() => permitted("longSql: vaccum"), /no long SQL “vaccum”/);
});

test("the lint and can-i know the risks", () => {
  assert.match(loadErrors([rule("sql: vacuum")]), /sql: ddl, risks: vacuum/);
  assert.match(String(loadRules([rule("sql: ddl, risks: batches")]).warnings), /does not permit batches/);
  assert.deepEqual(canIDatabaseArgs("sql", { sql: "batches", maxRows: "9" }).sql, {
    kind: "write",
    rows: 9,
    risk: "batches",
  });
});

test("their plans have a higher schema than a replica of 0.2.0 runs or recovers", () => {
  for (const plan of plans) assert.ok(planSchema({ name: "sql", schema: 1 }, plan) > 1);
  const schemaOf = (input) => planSchema({ name: "sql" }, { changes: [{ ...plans[0].changes[0], input }] });
  assert.deepEqual([{ kind: "write" }, { kind: "write", format: 2 }].map(schemaOf), [1, 2]);
});

test("the audit log gets the zone and the owner, which give the text its meaning", () => {
  const input = { text: "VACUUM", kind: "ddl", maxRows: null, timeZone: "Asia/Tokyo", owner: "app" };
  const details = sqlDetails([{ ...plans[0].changes[0], input }]);
  assert.deepEqual(details, { statement: "VACUUM", sqlKind: "ddl", timeZone: "Asia/Tokyo", ddlRole: "app" });
});

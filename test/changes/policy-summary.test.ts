// Tests what the title of a policy change says, and which changes count as harmless.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { type Harmless, judgeEntries } from "../../src/changes/display/harmless-entries.ts";
import { listEntries, policyText } from "../../src/changes/display/policy.ts";
import { summarizeEntries } from "../../src/changes/display/policy-summary.ts";

const base = `
groups: [{ name: auditors, members: [U0AAA] }]
policy:
  rules:
    - { name: nodes, when: { risks: [host-path, host-namespace, vacuum] }, approvals: { count: 2, from: auditors } }
    - { name: pods, when: { risks: [pod-privileged, host-path] }, approvals: { count: 1, from: auditors } }
    - { name: kept, when: { verbs: [delete, drain] }, deny: Never. }
  freezes: [{ name: sale, reason: Busy. }]
namedQueries: [{ name: open-carts, description: Cuonts carts, sql: SELECT 1 }]
runbooks: [{ name: load, title: Load, steps: [{ verbs: [old] }] }]
shortCommands: { up: { command: status, description: Is it up } }
access:
  roles: [{ name: peek, rules: [{ resources: [pods], verbs: [get] }, { resources: [events], verbs: [get] }] }]
`;

const changeTo = (text: string) => ({
  before: { source: parse(base) },
  after: { source: parse(text) },
  effects: { easier: [], other: [], unknown: [], harder: [] },
});

const addRule = (rule: string) => ["  freezes:", `    - { name: more, ${rule} }\n$&`] as const;

const cases: readonly (readonly [from: string | RegExp, to: string, title: string, harmless: Harmless | null])[] = [
  ["host-path, ", "", "host-path no longer needs auditors under rule nodes", null],
  ["host-path", "pod-privileged", "rule nodes gains pod-privileged and loses host-path in when.risks", null],
  ["privileged, host-path", "privileged", "rule pods loses host-path in when.risks", null],
  [", vacuum", "", "rule nodes loses vacuum in when.risks", null],
  ["vacuum", "vacuum, ddl", "rule nodes gains ddl in when.risks", null],
  [/risks: \[.*?\]/, "", "change when.risks of rule nodes", null],
  ["count: 2", "count: 1", "approvals.count of rule nodes goes from 2 to 1", null],
  ["from: auditors", "from: interns", "rule nodes gains interns and loses auditors in approvals.from", null],
  ["[pods]", "[pods, secrets]", "access role peek gains secrets in rules.resources", null],
  ["[U0AAA]", "[U0AAA, U0BBB]", "group auditors gains 1 member", null],
  ["SELECT 1", "SELECT 2", "change sql of query open-carts", null],
  ["[old]", "[hunter2]", "change steps.verbs of runbook load", null],
  ["Cuonts carts, sql: SELECT 1", "Counts carts, sql: SELECT 2", "change query open-carts", null],
  ["deny: Never.", "allow: true", "change rule kept", null],
  [", deny: Never.", "", "change deny of rule kept", null],
  [/ {2}freezes.*\n/, "", "remove freeze sale", null],
  [...addRule("allow: true"), "add rule more", null],
  [...addRule("deny: No., replaces: nodes"), "add rule more", null],
  [...addRule("when: { verbs: cordon }, deny: No."), "add rule more", "stricter"],
  ["freezes: [", "freezes: [{ name: audit }, ", "add freeze audit", "stricter"],
  ["Cuonts", "Counts", "reword query open-carts", "wording"],
  ["description: Cuonts carts, ", "", "reword query open-carts", "wording"],
  ["Is it up", "Is it up?", "reword section shortCommands", "wording"],
  ["command: status", "command: restart", "change up.command of section shortCommands", null],
  ["Never.", "Not from chat.", "reword rule kept", "wording"],
  [
    /Never(.*)Busy(.*)\[pods\]/s,
    "No$1Sale$2[nodes]",
    "access role peek gains nodes and loses pods in rules.resources; reword freeze sale; 1 more change",
    null,
  ],
];

for (const [from, to, title, harmless] of cases)
  test(`a policy's title: ${title}, after “${to.trim()}”`, () => {
    const entries = listEntries(changeTo(base.replace(from, to)));
    assert.equal(summarizeEntries(entries), title);
    assert.equal(judgeEntries(entries), harmless);
  });

test("only a change that may make something easier says so", () => {
  const textOf = (from: string, to: string) => policyText(changeTo(base.replace(from, to)));
  assert.match(textOf("SELECT 1", "SELECT 2"), /may get easier/);
  assert.doesNotMatch(textOf("Cuonts", "Counts"), /easier/);
  assert.doesNotMatch(textOf("freezes: [", "freezes: [{ name: audit }, "), /easier/);
});

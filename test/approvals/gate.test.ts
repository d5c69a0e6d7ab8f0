// Tests the rule condition `quality` and the step key `gate` in decisions, policy cases and configurations.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoConfig } from "../../demo/config.ts";
import { neededGates } from "../../src/approvals/policy/needed-facts.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { buildSimulatedQuestion, casesContext } from "../../src/cli/policy-question.ts";
import { readGiven } from "../../src/cli/policy-tests/given.ts";
import { given } from "../../src/cli/policy-tests/schema.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { readSetting } from "../../src/core/config/settings.ts";
import type { Policy, Question } from "../../src/core/policy/policy.ts";
import type { GateResult } from "../../src/core/records/quality.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { makePolicy, makeQuestion, makeRule } from "./make.ts";

const dataset = "production:data/orders";
const open = makePolicy([makeRule("open", { quality: { dataset, is: "passed" } }, { kind: "allow" })]);
const rules = [
  makeRule("all", {}, { kind: "allow" }),
  makeRule("closed", { quality: { dataset, is: "not-passed" } }, { kind: "deny", reason: "Bad data." }),
];
const closed = makePolicy(rules);
const asked = (result?: GateResult) => makeQuestion(result === undefined ? {} : { gates: { [dataset]: result } });

function said(policy: Policy, question: Question): string {
  const decision = decidePolicy(policy, question);
  return decision.kind === "deny" ? decision.code : decision.kind;
}

test("Guarantee (data quality): If a quality gate can't be read, rules that restrict apply and rules that allow do not", () => {
  const questions = [asked("passed"), asked("not-passed"), asked()];
  assert.deepEqual(
    questions.map((one) => said(open, one)),
    ["allow", "no-rule", "no-rule"],
  );
  assert.deepEqual(
    questions.map((one) => said(closed, one)),
    ["allow", "gate-closed", "gate-closed"],
  );
});

test("a closed gate blocks no halt, and not the verbs on datasets", () => {
  const own = ["validate", "quarantine", "unquarantine"].map((verb) => makeQuestion({ verb }));
  for (const question of [makeQuestion({ verb: "halt", places: [] }), ...own])
    assert.deepEqual([neededGates(closed, question), said(closed, question)], [[], "allow"]);
  const quality = { dataset, is: "not-passed" } as const;
  const halts = [["*", "restart"], ["halt"]].map((verbs) => {
    const rule = makeRule("closed", { verbs, quality }, { kind: "deny", reason: "Bad data." });
    return said(makePolicy([...rules, rule]), makeQuestion({ verb: "halt", places: [] }));
  });
  assert.deepEqual(halts, ["allow", "gate-closed"]);
});

test("steps are asked about the gate too, and nothing waits that another rule denies for good", () => {
  const whole = makeQuestion({ verb: "run runbook", places: [], steps: [{ ...asked(), step: "one" }] });
  assert.equal(neededGates(closed, whole).length, 1);
  assert.deepEqual(
    [whole, { ...whole, gates: { [dataset]: "passed" as const } }].map((one) => said(closed, one)),
    ["gate-closed", "allow"],
  );
  const never = makeRule("never", {}, { kind: "deny", reason: "No." });
  assert.equal(said(makePolicy([...rules, never]), asked()), "denied-by-policy");
});

test("a case gives the gate, and a configuration that can't work is refused", (t) => {
  const text = demoConfig("/data", [
    { name: "production", environment: "production", kubeconfig: "/k", context: null },
  ]);
  const load = (when: string, more = "") =>
    readConfig(writeTemporaryFile(t, "c.yaml", text.replace("verbs: delete, kinds: namespace", when) + more));
  const gate = `verbs: restart, quality: { dataset: "${dataset}", is: not-passed }`;
  const config = load(gate);
  const decisions = ["passed", "not-passed"].map((result) => {
    const places = ["production:shop/"];
    const one = readSetting(given, {
      verb: "restart",
      who: { groups: ["engineers"] },
      places,
      quality: { [dataset]: result },
    });
    return said(config.policy, buildSimulatedQuestion(config, readGiven(one, [], casesContext(config)).given));
  });
  assert.deepEqual(decisions, ["approvals", "gate-closed"]);
  assert.throws(() => load(gate.replace("restart", "logs")), /counts only for changes/);
  assert.throws(() => load(gate.replace("production", "prod")), /unknown cluster “prod”/);
  assert.throws(() => load(gate.replace("production:", "")), /production:reporting\/orders/);
  assert.throws(() => load(gate.replace("is:", "account: ghost, is:")), /unknown account “ghost”/);
  const step = `{ name: a, gate: "${dataset}", wait: 1m }`;
  const runbook = `accounts: [{ name: r, title: R, user: r }]\nrunbooks: [{ name: b, title: B, version: 1, account: r, steps: [${step}] }]\n`;
  assert.throws(() => load(gate, runbook), /A gate can't stand beside “wait”/);
});

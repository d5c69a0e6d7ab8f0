// Tests the two words with which a rule asks for approval of any harm: `newRisksExcept` and `onlyRestricts`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allowingRules } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makeQuestion } from "./make.ts";
import { loadErrors, loadRules, outcome } from "./yaml-policy.ts";

const scaling = "{ name: scaling, when: { verbs: scale }, allow: true }";
const approvals = "approvals: { count: 1, from: leads }";
const harm = `{ name: harm, when: { actions: change, newRisksExcept: scale-down }, ${approvals}, onlyRestricts: true }`;
const { policy } = loadRules([scaling, harm]);

const decide = (question: object) => outcome(decidePolicy(policy, makeQuestion({ verb: "scale", ...question })));

test("newRisksExcept matches each new risk that it does not list, also one of a later version", () => {
  assert.equal(decide({ risks: [] }), "allowed");
  assert.equal(decide({ risks: ["scale-down"] }), "allowed");
  assert.equal(decide({ risks: ["scale-down", "host-path"], newRisks: ["scale-down"] }), "allowed");
  assert.equal(decide({ risks: ["scale-down", "outage"] }), "1 of leads");
  assert.equal(decide({ risks: ["not-invented-yet"] }), "1 of leads");
});

test("Guarantee (policy): A rule that only restricts permits nothing, and gives the bot no right", () => {
  assert.equal(decide({ verb: "delete", risks: ["outage"] }), "no-rule");
  const cluster = { name: "production", environment: "production" };
  assert.deepEqual(allowingRules(policy, { name: "delete", kind: "change" }, cluster), []);
});

test("a mistaken use of either word is refused at load", () => {
  for (const [rule, message] of [
    [harm.replace("scale-down", "scale-dwon"), /scale-dwon.*scale-down/s],
    [harm.replace(approvals, "allow: true"), /only for a rule with “approvals”/],
    [harm.replace(approvals, `${approvals}, replaces: scaling`), /can't replace another/],
  ] as const)
    assert.match(loadErrors([scaling, rule]), message);
});

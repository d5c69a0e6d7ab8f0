// Tests how a denial names the other verbs that a command counts as.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makePlace, makePolicy, makeQuestion, makeRule } from "./make.ts";

const policy = makePolicy([
  makeRule("usual", { verbs: ["rollback", "pause"] }, { kind: "allow" }),
  makeRule("keep", { verbs: ["delete"] }, { kind: "deny", reason: "Never." }),
]);
const shared = { verbKind: "change", typed: "rollback", args: {}, places: [makePlace()], risks: [] };
const part = (verb: string, more = {}) => ({ ...shared, step: verb, verb, ...more });

function reasonFor(steps, more = {}): string {
  return decidePolicy(policy, makeQuestion({ typed: "rollback", steps, ...more })).reason;
}

test("a denial for lack of a rule names each further verb that lacks one, and no other", () => {
  const steps = [part("pause"), part("scale"), part("delete"), part("resume", { step: "last" }), part("restart")];
  assert.match(reasonFor(steps), /It also counts as “restart”, which no rule allows there either\.$/);
  assert.doesNotMatch(reasonFor([part("scale")]), /also counts/);
});

test("no further verb is named if a rule denies the command, or its own verb lacks a rule", () => {
  assert.match(reasonFor([part("delete"), part("restart")]), /Never\.$/);
  assert.doesNotMatch(reasonFor([part("scale"), part("restart")], { verb: "resume" }), /counts as/);
});

test("a runbook's step is called a step, also where it is named like its verb", () => {
  assert.match(reasonFor([part("scale")]), /^“rollback” counts as “scale” here/);
  assert.match(reasonFor([part("scale", { step: "grow" })]), /^Step “grow”/);
  assert.match(reasonFor([part("scale", { typed: "scale" })]), /^Step “scale”/);
  assert.match(reasonFor([part("scale", { typed: undefined })], { typed: undefined }), /^Step “scale”/);
});

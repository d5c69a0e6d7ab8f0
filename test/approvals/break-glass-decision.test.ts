// Tests what the policy answers when it is asked about break-glass for a waiting verb.
import assert from "node:assert/strict";
import { test } from "node:test";
import { explain } from "../../src/approvals/policy/explain.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Question, Rule } from "../../src/core/policy/policy.ts";
import type { BreakGlass } from "../../src/core/records/break-glass.ts";
import { drillVerb } from "../../src/core/records/drill.ts";
import { statementVerb } from "../../src/core/records/statement.ts";
import { makeMatch, makePolicy, makeQuestion, makeRule, minute } from "./make.ts";

const groups = [asGroupName("on-call")];
const breakGlass: BreakGlass = {
  groups,
  match: makeMatch(),
  exceptRisks: [],
  startWithinMs: 5 * minute,
  maxForMs: 60 * minute,
  reason: { kind: "required" },
  tell: [],
  assurance: "directory",
  throughFreezes: false,
  openUses: 1,
  review: { group: asGroupName("leads"), count: 1, withinMs: 60 * minute, escalateTo: asGroupName("security") },
};

function answer(question: Partial<Question>, ...rules: readonly Rule[]): string {
  const policy = { ...makePolicy([makeRule("all", {}, { kind: "allow" }), ...rules]), breakGlass };
  const who = { userId: "U1", groups, assurance: "directory" } as const;
  const decision = decidePolicy(policy, makeQuestion({ verb: "breakglass", who, ...question }));
  return decision.kind === "deny" ? decision.reason : decision.kind;
}

test("a section that covers every verb allows it for an ordinary change", () => {
  assert.equal(answer({ waiting: "rollback" }), "allow");
});

for (const [waiting, reason] of [
  ["policy apply", /can't change the policy/],
  [drillVerb, /A drill is no emergency/],
  [statementVerb, /can't sign one/],
] as const)
  test(`no section allows it for “${waiting}”`, () => {
    assert.match(answer({ waiting }), reason);
  });

for (const waiting of ["grant", "extend"])
  test(`it is allowed for “${waiting}” only up to the section's longest time`, () => {
    assert.equal(answer({ waiting, args: { for: "1h" } }), "allow");
    assert.match(answer({ waiting, args: { for: "2h" } }), /It gives access for 2h, and break-glass gives at most/);
  });

test("a section that gives no access still allows other changes", () => {
  const policy = makePolicy([makeRule("all", {}, { kind: "allow" })]);
  const who = { userId: "U1", groups, assurance: "directory" } as const;
  const question = makeQuestion({ verb: "breakglass", waiting: "rollback", who });
  assert.equal(decidePolicy({ ...policy, breakGlass: { ...breakGlass, maxForMs: null } }, question).kind, "allow");
});

test("a rule that denies the verb gives the reason, even where the section would refuse too", () => {
  const never = makeRule("never", { verbs: ["breakglass"] }, { kind: "deny", reason: "Not this week." });
  for (const waiting of ["rollback", "policy apply"]) assert.equal(answer({ waiting }, never), "Not this week.");
});

test("the explanation says once that the person is not signed in", () => {
  const policy = makePolicy([makeRule("all", {}, { kind: "allow" })]);
  const question = makeQuestion({ verb: "breakglass", who: { userId: "U1", groups, assurance: "directory" } });
  const lines = explain(decidePolicy({ ...policy, breakGlass: { ...breakGlass, assurance: "linked" } }, question));
  assert.equal(lines.join("\n").match(/not signed in/g)?.length, 1);
});

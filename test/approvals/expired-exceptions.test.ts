// Tests when somebody with an expired sign-in is told that fresh groups may lift a denial.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { makePolicy, makeQuestion, makeRule } from "./make.ts";

const groups = ["platform"];
const who = { userId: "U1", groups: [], unknownGroups: groups, assurance: "linked", subject: "i#s" };
const denial = makeRule("never", {}, { kind: "deny", reason: "No." });

function waitsForGroups(namespace: string, replaces: string | null): boolean {
  const forPlatform = makeRule("platform", { groups, namespaces: [namespace] }, { kind: "allow" }, replaces);
  const decision = decidePolicy(makePolicy([denial, forPlatform]), makeQuestion({ who }));
  assert.equal(decision.code, "denied-by-policy");
  return decision.needsFreshGroups === true;
}

test("a denial waits for fresh groups only if their rule would replace it in that place", () => {
  assert.equal(waitsForGroups("shop", "never"), true);
  assert.equal(waitsForGroups("shop", null), false);
  assert.equal(waitsForGroups("payments", "never"), false);
});

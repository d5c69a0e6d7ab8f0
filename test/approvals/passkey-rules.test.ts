// Tests how a policy without any rule about passkeys decides about them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { formatNeed } from "../../src/approvals/quorum/format-need.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Question, Rule } from "../../src/core/policy/policy.ts";
import { enrolVerb } from "../../src/core/records/enrolment.ts";
import { makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";

const inGroup = (name: string) => ({ groups: [asGroupName(name)] });
const needs = (count: number, from: string) =>
  ({ kind: "approvals", requirement: makeRequirement(votes(count, from)) }) as const;

const verbs = ["policy apply"];
const byPlatform = makeRule("policy", { verbs, ...inGroup("platform") }, needs(2, "security"));
const allowAll = makeRule("all", {}, { kind: "allow" });
const denyAll = makeRule("nothing", inGroup("interns"), { kind: "deny", reason: "No." });

function answer(group: string, rules: readonly Rule[], question: Partial<Question> = { verb: enrolVerb }): string {
  const who = { userId: "U1AA", assurance: "directory", ...inGroup(group) } as const;
  const decision = decidePolicy(makePolicy(rules), makeQuestion({ who, places: [], ...question }));
  return decision.kind === "approvals" ? formatNeed(decision.requirement.need) : decision.kind;
}

test("Guarantee (sign-in): A passkey needs the approvals of a policy change, also where its owner may not ask for one", () => {
  const expected = answer("platform", [byPlatform], { verb: "policy apply" });
  const inProduction = makeRule("production", { environments: ["production"] }, needs(3, "leads"));
  const exception = makeRule("admins", { verbs, ...inGroup("admins") }, needs(1, "security"), "policy");
  const byRisk = makeRule("risk", { risks: ["policy-change"], subjects: ["U2BB"] }, needs(2, "security"));

  assert.match(expected, /^2 .*security$/);
  for (const group of ["platform", "interns"])
    for (const rules of [[byPlatform], [byPlatform, allowAll, denyAll, inProduction], [byPlatform, exception]])
      assert.equal(answer(group, rules), expected, `${group}: ${rules.map(({ name }) => name)}`);
  assert.equal(answer("interns", [byRisk, allowAll]), expected);
});

test("Guarantee (sign-in): No rule lets a passkey be enrolled without approvals", () => {
  assert.equal(answer("platform", [allowAll]), "deny");
  assert.equal(answer("platform", [makeRule("keys", { verbs: ["passkey*"] }, { kind: "allow" })]), "deny");
});

test("Guarantee (sign-in): One's own passkeys need no rule, and another's need the right to audit or to unlink", () => {
  const unlinking = makeRule("unlinking", { verbs: ["unlink"] }, { kind: "allow" });
  const auditing = makeRule("auditing", { verbs: ["audit"] }, { kind: "allow" });
  const remove = (of?: string) => ({ verb: "passkey remove", verbKind: "own", args: of ? { of } : {} }) as const;
  const list = (of?: string) => ({ verb: "passkeys", verbKind: "read", args: of ? { of } : {} }) as const;

  for (const question of [remove(), remove("me"), remove("@U1AA"), list(), list("@U1AA")])
    assert.equal(answer("interns", [denyAll], question), "allow");

  assert.equal(answer("leads", [allowAll], remove("@U2BB")), "deny");
  assert.equal(answer("leads", [unlinking], remove("@U2BB")), "allow");
  for (const owner of ["@U2BB", "all"]) {
    assert.equal(answer("leads", [unlinking], list(owner)), "deny");
    assert.equal(answer("leads", [auditing], list(owner)), "allow");
  }
});

test("an exception for policy changes holds for the passkeys of those whom it names", () => {
  const forAdmins = makeRule("admins", { verbs, ...inGroup("admins") }, needs(1, "security"), "policy");
  assert.match(answer("admins", [byPlatform, forAdmins]), /^1 .*security$/);
  assert.match(answer("interns", [byPlatform, forAdmins]), /^2 .*security$/);
});

test("a rule that replaces another for everybody does so for the passkey of a person who is denied", () => {
  const forAll = makeRule("everybody", { verbs }, needs(1, "security"), "policy");
  assert.match(answer("interns", [byPlatform, forAll, denyAll]), /^1 .*security$/);
});

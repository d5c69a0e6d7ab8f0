// Tests conditions on who receives access: a denial also covers grants, and an unknown beneficiary is refused.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { explain } from "../../src/approvals/policy/explain.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { toQuestion } from "../../src/approvals/policy/question.ts";
import { restrictingGroups } from "../../src/approvals/policy/restricting-groups.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { PolicyRequester, Rule } from "../../src/core/policy/policy.ts";
import { makeMatch, makePolicy, makeQuestion, makeRequirement, makeRule, start, votes } from "./make.ts";

const person = (
  userId: string,
  groups: readonly string[] = [],
  more: Partial<PolicyRequester> = {},
): PolicyRequester => ({
  userId,
  groups: groups.map(asGroupName),
  assurance: "linked",
  subject: `https://idp#${userId}`,
  onCall: [],
  ...more,
});
const staff = person("U1", ["staff"]);
const contractor = person("U2", ["contractors"]);
const stranger = person("U3", [], {
  assurance: "directory",
  subject: null,
  unknownGroups: [asGroupName("contractors")],
});

const deny = { kind: "deny", reason: "Contractors stay out." } as const;
const allow = { kind: "allow" } as const;
const contractors = { groups: [asGroupName("contractors")] };
const everything = makeRule("all", {}, allow);

function decided(rules: readonly Rule[], who: PolicyRequester, beneficiary?: PolicyRequester) {
  return decidePolicy(makePolicy(rules), makeQuestion({ who, ...(beneficiary === undefined ? {} : { beneficiary }) }));
}

describe("a rule that denies a group", () => {
  const rules = [everything, makeRule("stay-out", contractors, deny)];

  test("also denies what is given to its members, whoever asks", () => {
    assert.equal(decided(rules, staff).kind, "allow");
    assert.equal(decided(rules, staff, staff).kind, "allow");
    assert.equal(decided(rules, contractor).kind, "deny");
    assert.equal(decided(rules, staff, contractor).kind, "deny");
    assert.equal(decided(rules, contractor, staff).kind, "deny", "the asker is denied as ever");
  });

  test("denies what is given to somebody who may be a member, and says who has to sign in", () => {
    const decision = decided(rules, staff, stranger);
    assert.ok(decision.kind === "deny" && decision.code === "denied-by-policy");
    assert.equal(
      decision.reason,
      "Contractors stay out. The person who gets the access is not signed in, so I can't tell whether they are in contractors. If it is not about them, ask them to type `/ops login`.",
    );
  });

  test("by subject, by shift and by a freeze as well", () => {
    const named = makeRule("named", { subjects: ["https://idp#U2"] }, deny);
    const onShift = makeRule("on-shift", { onCall: ["payments"] }, deny);
    assert.equal(decided([everything, named], staff, contractor).kind, "deny");
    assert.equal(decided([everything, onShift], staff, person("U2", [], { onCall: ["payments"] })).kind, "deny");
    const window = { kind: "between", from: 0, until: start + 1 } as const;
    const frozen = makePolicy([everything], [{ name: "f", match: makeMatch(contractors), window, reason: "later" }]);
    assert.equal(decidePolicy(frozen, makeQuestion({ who: staff, beneficiary: contractor })).kind, "deny");
    assert.equal(decidePolicy(frozen, makeQuestion({ who: staff })).kind, "allow");
  });

  test("means the asker alone where it speaks of the beneficiary itself", () => {
    const match = { ...contractors, beneficiary: { groups: [asGroupName("staff")] } };
    const both = [everything, makeRule("none-to-staff", match, deny)];
    assert.equal(decided(both, contractor, staff).kind, "deny");
    assert.equal(decided(both, staff, contractor).kind, "allow");
    assert.equal(decided(both, contractor, contractor).kind, "allow");
  });

  test("tells in the tree whose groups they are", () => {
    const lines = explain(decided(rules, staff, contractor)).join("\n");
    assert.match(lines, /✓ groups of who gains access: contractors; the rule asks for contractors/);
  });
});

describe("conditions on the beneficiary", () => {
  const needs = { kind: "approvals", requirement: makeRequirement(votes(2, "security")) } as const;
  const toContractors = makeRule("extra", { beneficiary: contractors }, needs);

  test("ask for more where somebody gains, and mean the asker where nobody else does", () => {
    assert.equal(decided([everything, toContractors], staff, contractor).kind, "approvals");
    assert.equal(decided([everything, toContractors], staff, stranger).kind, "approvals", "they may be one");
    assert.equal(decided([everything, toContractors], staff).kind, "allow");
    assert.equal(decided([everything, toContractors], contractor).kind, "approvals");
  });

  test("let nobody who is not surely among them, and say whose sign-in is missing", () => {
    const toStaff = makeRule(
      "staff-only",
      { beneficiary: { groups: [asGroupName("staff")], assurance: "linked" } },
      allow,
    );
    assert.equal(decided([toStaff], contractor, staff).kind, "allow");
    assert.equal(decided([toStaff], staff, contractor).kind, "deny");
    const unsigned = person("U4", ["staff"], { assurance: "directory", subject: null });
    const decision = decided([toStaff], staff, unsigned);
    assert.ok(decision.kind === "deny" && decision.rule === "staff-only");
    assert.match(
      decision.reason,
      /only for giving access to people who are signed in.* Ask them to type `\/ops login`\.$/,
    );
    const own = decided([toStaff], unsigned);
    assert.ok(own.kind === "deny" && own.code === "not-linked");
    assert.match(own.reason, /only for people who are signed in/);
  });

  test("are there in CEL with the fields of who, and what is not known of them decides nothing", () => {
    const by = (expression: string): Partial<Match> => ({ if: { expression, zone: "UTC" } });
    const inIt = makeRule("cel", by("'contractors' in beneficiary.groups"), deny);
    const notIn = makeRule("cel", by("!('contractors' in beneficiary.groups)"), allow);
    assert.equal(decided([everything, inIt], staff, contractor).kind, "deny");
    assert.equal(decided([everything, inIt], staff, stranger).kind, "deny");
    assert.equal(decided([everything, inIt], staff).kind, "allow");
    assert.equal(decided([notIn], staff, stranger).kind, "deny", "no yes of what is not known");
    assert.equal(decided([notIn], stranger, staff).kind, "allow", "what is not known of the asker is another matter");
    const subject = makeRule("cel", by("beneficiary.subject != 'https://idp#U2'"), allow);
    assert.deepEqual(
      [decided([subject], staff, stranger).kind, decided([subject], staff, staff).kind],
      ["deny", "allow"],
    );
  });

  test("count among the groups of which not to know them must free nobody", () => {
    const groups = ["a", "b", "c", "d"].map((name) => ({
      name: asGroupName(name),
      members: ["U1"],
      slackUserGroup: null,
    }));
    const rules = [
      makeRule("one", { beneficiary: { groups: [asGroupName("a")] } }, deny),
      makeRule("two", { if: { expression: "'b' in beneficiary.groups", zone: "UTC" } }, allow),
      makeRule("three", { beneficiary: { groups: [asGroupName("c")] } }, allow),
    ];
    assert.deepEqual([...restrictingGroups({ rules, freezes: [], groups })].sort(), ["a", "b"]);
  });
});

test("whoever is the asker by any of their ids is no other person who gains", () => {
  const asked = { ...makeQuestion({ who: staff }), beneficiary: { ...staff, groups: [] } };
  assert.equal(toQuestion(asked).beneficiary, undefined);
  assert.equal(
    toQuestion({ ...asked, beneficiary: { ...contractor, subject: staff.subject ?? null } }).beneficiary,
    undefined,
  );
  assert.equal(toQuestion({ ...asked, beneficiary: contractor }).beneficiary, contractor);
});

test("law: nothing that is refused for an asker is let by naming somebody who gains", async () => {
  const group = fc.constantFrom("staff", "contractors", "ops").map(asGroupName);
  const groups = fc.uniqueArray(group, { maxLength: 2 });
  const match = fc.record({ groups, subjects: fc.constantFrom(undefined, ["U2"], ["https://idp#U1"]) });
  const effect = fc.constantFrom<Rule["effect"]>(allow, deny, {
    kind: "approvals",
    requirement: makeRequirement(votes(1, "ops")),
  });
  const rule = fc
    .tuple(match, effect)
    .map(([{ groups: names, subjects }, effect]) =>
      makeRule("r", { groups: names, ...(subjects === undefined ? {} : { subjects }) }, effect),
    );
  const anybody = fc.constantFrom(staff, contractor, stranger, person("U5", ["ops"]));
  const strength = { allow: 0, approvals: 1, deny: 2 };
  await fc.assert(
    fc.property(fc.array(rule, { minLength: 1, maxLength: 5 }), anybody, anybody, (rules, who, gains) => {
      const named = rules.map((one, index) => ({ ...one, name: `r${index}` }));
      assert.ok(strength[decided(named, who, gains).kind] >= strength[decided(named, who).kind]);
    }),
    { seed: 65, numRuns: 500 },
  );
});

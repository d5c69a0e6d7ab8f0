// Tests that the findings of the policy check at load agree with the policy's decisions.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { needProblems } from "../../src/approvals/lint/need.ts";
import { pairProblems } from "../../src/approvals/lint/pairs.ts";
import { unreachableRuleProblems } from "../../src/approvals/lint/unreachable.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { asClusterName, asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Rule } from "../../src/core/policy/policy.ts";
import { makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";

const someVerbs = fc.constantFrom<readonly string[]>([], ["scale"], ["scale", "apply"], ["s*"], ["*"]);
const someNamespaces = fc.constantFrom<readonly string[]>([], ["shop"], ["shop", "web"], ["w*"]);
const effects = fc.constantFrom<Rule["effect"]>(
  { kind: "allow" },
  { kind: "deny", reason: "no" },
  { kind: "approvals", requirement: makeRequirement(votes(1, "a")) },
  { kind: "approvals", requirement: makeRequirement(votes(2, "b")) },
);
const rulesOf = fc
  .array(
    fc.record({
      verbs: someVerbs,
      namespaces: someNamespaces,
      effect: effects,
      replaces: fc.option(fc.nat({ max: 3 })),
    }),
    {
      minLength: 1,
      maxLength: 4,
    },
  )
  .map((drawn) =>
    drawn.map(({ verbs, namespaces, effect, replaces }, index) =>
      // Only earlier rules are replaced, so there is no circle.
      makeRule(
        `r${index}`,
        { verbs, namespaces },
        effect,
        replaces !== null && replaces < index ? `r${replaces}` : null,
      ),
    ),
  );

function outcomes(rules: readonly Rule[]): readonly unknown[] {
  return ["scale", "apply", "stop"].flatMap((verb) =>
    [["shop"], ["web"], ["other"], ["shop", "web"]].map((names) => {
      const places = names.map((namespace) => makePlace({ namespace }));
      const decision = decidePolicy(makePolicy(rules), makeQuestion({ verb, places }));
      return [decision.kind, decision.kind === "approvals" ? decision.requirement.need : null];
    }),
  );
}

describe("rules that never count", () => {
  test("law: taking away a rule that is said never to count changes no decision", async () => {
    let found = 0;
    await fc.assert(
      fc.property(rulesOf, (rules) => {
        for (const { path } of unreachableRuleProblems(rules)) {
          found += 1;
          const left = rules.filter((_, index) => index !== path[2]);
          const before = outcomes(rules).map((outcome) => JSON.stringify(outcome));
          const after = outcomes(left).map((outcome) => JSON.stringify(outcome));
          // Where a denial stood, no rule at all is a denial too.
          assert.deepEqual(after, before);
        }
      }),
      { numRuns: 1_000 },
    );
    assert.ok(found > 50, `only ${found} found`);
  });
});

test("law: the order of rules never matters", async () => {
  await fc.assert(
    fc.property(rulesOf, (rules) => {
      const kinds = (list: readonly Rule[]) => outcomes(list).map((outcome) => (outcome as readonly unknown[])[0]);
      assert.deepEqual(kinds([...rules].reverse()), kinds(rules));
    }),
  );
});

test("a policy without rules is refused, and every problem of one is told at once", () => {
  const groups = [{ name: asGroupName("a"), members: ["U1", "U2"], slackUserGroup: null }];
  const access = { kind: "in-cluster" } as const;
  const clusters = [
    { name: asClusterName("prod"), environment: "production", access, isDefault: true, unstablePaths: [] },
  ];
  const facts = { groups, clusters, verbs: ["get"] };
  assert.equal(checkPolicy({ ...facts, policy: makePolicy([]) }).length, 1);
  const none = makeRule(
    "x",
    { verbs: ["got"] },
    { kind: "approvals", requirement: makeRequirement(votes(0, "b"), { denyThreshold: 0 }) },
  );
  const says = checkPolicy({ ...facts, policy: makePolicy([none, none]) }).map((problem) => problem.message);
  assert.equal(says.length, 9);
  assert.ok(says.includes("0 approvals are asked for; ask for at least 1, or write “allow: true”"));
});

describe("rules whose approvals surprise together", () => {
  const approvalRule = (name: string, match: Partial<Match>, ...groups: string[]) =>
    makeRule(name, match, { kind: "approvals", requirement: makeRequirement(votes(1, ...groups)) });
  const both = [
    approvalRule("one", {}, "platform"),
    approvalRule("two", { environments: ["production"] }, "platform", "security"),
  ];
  const cases: readonly (readonly [string, readonly Rule[], number])[] = [
    ["a wider group beside a narrower one", both, 1],
    ["the very same groups", [approvalRule("one", {}, "platform"), approvalRule("two", {}, "platform")], 0],
    ["different groups", [approvalRule("one", {}, "platform"), approvalRule("two", {}, "security")], 0],
    ["never at the same place", [approvalRule("one", { environments: ["staging"] }, "platform"), ...both.slice(1)], 0],
  ];
  for (const [name, rules, warnings] of cases)
    test(name, () => {
      const found = pairProblems(rules);
      assert.equal(found.length, warnings);
      assert.ok(found.every(({ isWarning }) => isWarning === true));
    });
});

test("who cannot ask by a rule need not be able to do without themselves", () => {
  const groups = [
    { name: asGroupName("platform"), members: ["U1"], slackUserGroup: null },
    { name: asGroupName("ciso"), members: ["U2"], slackUserGroup: null },
  ];
  const problems = (requesters: readonly string[]) =>
    needProblems(makeRequirement(votes(1, "ciso")), [], { groups, requesters: requesters.map(asGroupName) }).length;
  assert.deepEqual([problems(["platform"]), problems(["ciso"]), problems([])], [0, 1, 1]);
});

test("a denial by an expression about who asks is warned of, where access is given to others", () => {
  const found = (more: Partial<Match>, expression: string, effect: Rule["effect"] = { kind: "deny", reason: "no" }) => {
    const rule = makeRule("x", { ...more, if: { expression, zone: "UTC" } }, effect);
    const known = { groups: [asGroupName("b")], clusters: [], verbs: ["grant", "restart"] };
    return checkPolicy({ ...known, policy: makePolicy([rule]) }).filter(({ message }) =>
      message.includes("“beneficiary”"),
    );
  };
  const contractors = '"b" in who.groups';
  assert.deepEqual(
    found({}, contractors).map(({ path, isWarning }) => [path.join("."), isWarning]),
    [["policy.rules.0.when.if", true]],
  );
  assert.equal(found({ verbs: ["grant"] }, contractors).length, 1);
  assert.equal(found({ verbs: ["restart"] }, contractors).length, 0);
  assert.equal(found({}, `${contractors} || "b" in beneficiary.groups`).length, 0);
  assert.equal(found({}, 'verb == "grant"').length, 0);
  assert.equal(found({}, contractors, { kind: "allow" }).length, 0);
});

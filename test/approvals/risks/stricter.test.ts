// Tests that additions to the risk catalogue never weaken a policy.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { solveNeed } from "../../../src/approvals/quorum/quorum.ts";
import { asGroupName, asHumanId } from "../../../src/core/ids.ts";
import type { Match } from "../../../src/core/policy/match.ts";
import type { Decision, Rule } from "../../../src/core/policy/policy.ts";
import type { RiskKind } from "../../../src/core/policy/risk.ts";
import { makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "../make.ts";

const exposure: readonly RiskKind[] = ["network-exposure"];
const needs = (count: number, group: string): Rule["effect"] => ({
  kind: "approvals",
  requirement: makeRequirement(votes(count, group)),
});
const before = (policy: readonly Rule[]) => decidePolicy(makePolicy(policy), makeQuestion({ risks: [] }));
const after = (policy: readonly Rule[]) =>
  decidePolicy(makePolicy(policy), makeQuestion({ risks: exposure, cataloguedRisks: exposure }));

test("a rule for such a fact asks for its approvals too, and replaces no stricter one", () => {
  const base = makeRule("base", {}, needs(2, "a"));
  const gateways = makeRule("gateways", { risks: exposure }, needs(1, "b"), "base");
  const decision = after([base, gateways]);
  assert.ok(decision.kind === "approvals");
  assert.deepEqual(decision.rules, ["gateways", "base"]);
  assert.deepEqual(decision.requirement.need, { kind: "all", of: [votes(1, "b"), votes(2, "a")] });
});

test("a rule that lets something because of such a fact lets nothing new", () => {
  const only = [makeRule("gateways", { risks: exposure }, { kind: "allow" })];
  assert.deepEqual([before(only).kind, after(only).kind], ["deny", "deny"]);
});

const expressions = ["size(risks) == 0", "size(risks) > 0", "'network-exposure' in risks", "!('host-path' in risks)"];
const match: fc.Arbitrary<Partial<Match>> = fc.oneof(
  fc.constantFrom<Partial<Match>>({}, { risks: exposure }, { risks: ["host-path"] }),
  fc.constantFrom(...expressions).map((expression) => ({ if: { expression, zone: "UTC" } })),
);
const effect = fc.constantFrom<Rule["effect"]>(
  ...[{ kind: "allow" } as const, { kind: "deny", reason: "no" } as const],
  ...[needs(1, "a"), needs(2, "a"), needs(1, "b")],
);
const policies = fc
  .array(fc.record({ match, effect, replaces: fc.option(fc.nat({ max: 3 })) }), { minLength: 1, maxLength: 4 })
  .map((drawn) =>
    drawn.map(({ match: asks, effect: does, replaces }, index) =>
      makeRule(`r${index}`, asks, does, replaces !== null && replaces < index ? `r${replaces}` : null),
    ),
  );

const crowds = [0, 1, 2].flatMap((a) =>
  [0, 1].map((b) =>
    [...Array(a).fill("a"), ...Array(b).fill("b")].map((group, index) => ({
      human: asHumanId(`h${index}`),
      groups: [asGroupName(group)],
    })),
  ),
);
const isMet = (decision: Decision, crowd: (typeof crowds)[number]): boolean =>
  decision.kind === "allow" || (decision.kind === "approvals" && solveNeed(decision.requirement.need, crowd).met);

test("law: whoever may do something with the fact could do it without", async () => {
  await fc.assert(
    fc.property(policies, (policy) => {
      const [old, now] = [before(policy), after(policy)];
      for (const crowd of crowds) assert.ok(!isMet(now, crowd) || isMet(old, crowd), `${old.kind} became ${now.kind}`);
    }),
    { seed: 5, numRuns: 1_000 },
  );
});

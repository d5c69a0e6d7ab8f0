// Tests that a vote counts only for the rules whose step-up requirement the voter's sign-in met.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import { meetsStepUp } from "../../src/approvals/quorum/assurance.ts";
import { requiredStepUp } from "../../src/approvals/quorum/step-up.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import type { StepUp } from "../../src/core/policy/policy.ts";
import { checkStepUp } from "../../src/integrations/oidc/step-up.ts";
import { ballot, cleo, context, everyone, pending } from "./fixtures.ts";
import { codeOf, makeOpening, makeRequirement, minute, start, votes } from "./make.ts";

const approvalRule = (group: string, stepUp?: Partial<StepUp>) =>
  makeRequirement(votes(1, group), stepUp && { stepUp: { maxAgeMs: 5 * minute, acr: [], amr: [], ...stepUp } });
const known = context({
  eligibilities: new Map(everyone.map((one) => [one.human, { ...eligibilityOf(one), assurance: "linked" }])),
});

const cases = [
  ["sign-ins that exclude each other", approvalRule("platform", { acr: ["a"] }), approvalRule("leads", { acr: ["b"] })],
  [
    "a key that they don't have, beside a rule without a sign-in",
    approvalRule("platform"),
    approvalRule("leads", { amr: ["hwk"] }),
  ],
] as const;

for (const [what, one, other] of cases)
  describe(what, () => {
    const request = { ...pending(), requirement: stricterRequirement(one, other) };
    const cast = (at: number | null) =>
      codeOf(
        step(
          request,
          ballot(request, cleo, "approve", at === null ? {} : { stepUp: { at, acr: "a", amr: ["pwd"] } }),
          known,
        ),
      );
    const asked = requiredStepUp(request, { human: cleo.human, assurance: "linked", at: start }, known.eligibilities);

    test("they are asked to sign in first, and what they can show then suffices", () => {
      assert.equal(cast(null), "step-up-required");
      assert.equal(cast(start - minute), "not refused");
    });

    test("a sign-in of long ago does not: another one may show more", () => {
      assert.equal(cast(start - 9 * minute), "step-up-required");
    });

    test("whoever looks at the sign-in itself lets it pass as well, and nothing that is older", () => {
      assert.ok(asked !== null);
      assert.ok(meetsStepUp(asked, { at: start, acr: "a", amr: ["pwd"] }, start));
      assert.ok(!meetsStepUp(asked, { at: start - 9 * minute, acr: "a", amr: ["pwd"] }, start));
      const claims = { auth_time: start / 1_000, acr: "a", amr: ["pwd"] };
      assert.equal(checkStepUp({ claims, stepUp: asked, now: start, skewMs: 0 }), null);
      assert.notEqual(checkStepUp({ claims, stepUp: asked, now: start + 9 * minute, skewMs: 0 }), null);
    });
  });

test("rules whose sign-ins exclude each other can be asked for together: each has voters of its own", () => {
  const requirement = stricterRequirement(cases[0][1], cases[0][2]);
  assert.equal(codeOf(openRequest(makeOpening(requirement, everyone))), "not refused");
});

test("a rule that asks for a fresh sign-in beside one that does not leaves the request possible, if its people are there", () => {
  const opened = (group) =>
    codeOf(openRequest(makeOpening(stricterRequirement(approvalRule("platform"), approvalRule(group, {})), everyone)));
  assert.deepEqual([opened("leads"), opened("nobody")], ["not refused", "unreachable-quorum"]);
});

test("one rule alone is not met by less than it asks for", () => {
  const request = pending(approvalRule("platform", { amr: ["hwk"] }));
  const form = { stepUp: { at: start, acr: null, amr: ["pwd"] } };
  assert.equal(codeOf(step(request, ballot(request, cleo, "approve", form), known)), "step-up-required");
});

// Tests that an approved request still starts after the policy is relaxed.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { requireEach, stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import type { Request } from "../../src/core/records/request.ts";
import { runs } from "../support/property-runs.ts";
import { makePerson, makeRequirement, minute, ok, opened, policyDigest, start, votes } from "./make.ts";
import { type CastVote, groups, isMet, requirement, world } from "./requirements.ts";

const seeded = { numRuns: runs(1_000), seed: 59 };
const mode = fc.constantFrom({ onePersonMeets: "several-rules" } as const, {});
const several = fc.array(requirement, { minLength: 1, maxLength: 3 });
const together = (all: readonly Requirement[]): Requirement => all.reduce(stricterRequirement);

const relaxations: readonly ((one: Requirement) => Requirement)[] = [
  ({ stepUp: _, ...others }) => others,
  ({ assurance: _, ...others }) => others,
  ({ hours: _, ...others }) => others,
  ({ hours = [], ...others }) => ({ ...others, hours: hours.map((each) => [...each, atNight]) }),
  (one) => ({ ...one, need: { kind: "any", of: [one.need, votes(1)] } }),
  ({ need, ...others }) => ({ ...others, need: need.kind === "all" ? (need.of[0] ?? need) : need }),
];
const atNight = { kind: "weekly", zone: "UTC", days: [2], fromMinute: 60, untilMinute: 120 } as const;

/** Otherwise too few approvals that are drawn are complete. */
const sure = { groups, assurance: "linked", proof: { at: start - 1, acr: "x", amr: ["k", "l"] } } as const;

/** Approved by these people, each as they are. */
function approved(asked: Requirement, voters: readonly CastVote[]): Request {
  const request = { ...opened(null, []), requirement: asked };
  return {
    ...request,
    state: "approved",
    postedAt: start,
    quorumAt: start,
    startBy: start + 15 * minute,
    votes: voters.map(({ human, assurance, proof, at }) => ({
      human,
      voter: { human, userId: human, name: human },
      choice: "approve",
      reason: null,
      at,
      assurance,
      version: request.version,
      digest: request.plan.digest,
      withdrawnAt: null,
      voidedAt: null,
      ...(proof === undefined ? {} : { stepUp: { ...proof, at: at - (start - proof.at) } }),
    })),
  };
}

function claimed(request: Request, now: Requirement, voters: readonly CastVote[]): Request {
  const eligibilities = voters.map(({ human, groups: of, assurance }) => {
    const person = { ...makePerson(human, of), assurance };
    return [human, eligibilityOf(person)] as const;
  });
  const decision = { kind: "approvals", requirement: now, rules: ["now"], because: [], policy: policyDigest } as const;
  const event = {
    kind: "claim",
    runner: "r",
    leaseMs: minute,
    digest: request.plan.digest,
    decision,
    drift: [],
  } as const;
  return ok(step(request, event, { now: start, eligibilities: new Map(eligibilities), halted: false })).request;
}

describe("a policy that changes while an approval is complete", () => {
  test("law: votes that satisfy the old and the new one, each by itself, satisfy both, and no others do", async () => {
    await fc.assert(
      fc.property(mode, several, several, world, (how, ours, theirs, { voters }) => {
        const [before, now] = [ours, theirs].map((all) => together(all.map((one) => ({ ...one, ...how }))));
        assert.ok(before !== undefined && now !== undefined);
        assert.equal(isMet(requireEach(before, now), voters), isMet(before, voters) && isMet(now, voters));
      }),
      seeded,
    );
  });

  test("law: where one person may meet several rules, a relaxed policy starts what was approved", async () => {
    let complete = 0;
    const relaxing = fc.record({ which: fc.nat(), how: fc.constantFrom(...relaxations), isDropped: fc.boolean() });
    await fc.assert(
      fc.property(several, relaxing, world, (all, { which, how, isDropped }, { voters: some }) => {
        const voters = some.map((one, index) => (index < 4 ? { ...one, ...sure } : one));
        const rules = all.map((one): Requirement => ({ ...one, vetoGroups: [], onePersonMeets: "several-rules" }));
        const before = together(rules);
        if (!isMet(before, voters)) return;
        complete += 1;
        const at = which % rules.length;
        const fewer = rules.filter((_, index) => index !== at);
        const relaxed = rules.map((one, index) => (index === at ? how(one) : one));
        const now = together(isDropped && fewer.length > 0 ? fewer : relaxed);
        assert.equal(claimed(approved(before, voters), now, voters).state, "executing");
      }),
      { ...seeded, numRuns: 2_000 },
    );
    assert.ok(complete > 200, `only ${complete} approvals were complete`);
  });

  test("a wider rule of other hours takes nothing back; one that asks for somebody else does", () => {
    const { human, assurance, groups: of } = makePerson("ben", ["platform"]);
    const cast: readonly CastVote[] = [{ human, assurance, groups: of, proof: undefined, at: start }];
    const before = makeRequirement(votes(1, "platform"));
    const other = { kind: "weekly", zone: "UTC", days: [6], fromMinute: 540, untilMinute: 1_200 } as const;
    const wider = makeRequirement(votes(1, "platform", "security"), { hours: [[other]] });
    assert.equal(claimed(approved(before, cast), wider, cast).state, "executing");
    const stricterNow = makeRequirement(votes(1, "security"));
    const back = claimed(approved(before, cast), stricterNow, cast);
    assert.deepEqual([back.state, back.says], ["pending", "1 approval from security"]);
  });
});

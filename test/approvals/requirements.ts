// Generates random approval requirements and sets of votes for property tests.
import * as fc from "fast-check";
import { checkReason } from "../../src/approvals/policy/reason.ts";
import { isAtLeast, meetsStepUp, minAssurance } from "../../src/approvals/quorum/assurance.ts";
import { isOpenAt } from "../../src/approvals/quorum/hours.ts";
import { solveNeed, type Voter } from "../../src/approvals/quorum/quorum.ts";
import { listVoteModes } from "../../src/approvals/quorum/vote-conditions.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import { assurances } from "../../src/core/person.ts";
import type { ReasonRule } from "../../src/core/policy/match.ts";
import type { ApproverHours, Need, Requirement, StepUp, VoteConditions } from "../../src/core/policy/policy.ts";
import type { StepUpProof } from "../../src/core/records/request.ts";
import { makeRequirement, minute, start } from "./make.ts";

export const groups = ["a", "b"].map(asGroupName);
const leaf: fc.Arbitrary<Need> = fc
  .record({ count: fc.integer({ min: 1, max: 2 }), groups: fc.subarray(groups), isDistinct: fc.boolean() })
  .map(({ count, groups: of, isDistinct }) => ({
    kind: "votes",
    count,
    groups: of,
    ...(isDistinct && count === 2 && of.length === 2 ? { distinctGroups: 2 } : {}),
  }));
export const need: fc.Arbitrary<Need> = fc.letrec<{ need: Need }>((tie) => ({
  need: fc.oneof(
    { maxDepth: 2, withCrossShrink: true },
    { weight: 2, arbitrary: leaf },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constantFrom("all" as const, "any" as const, "stages" as const),
        of: fc.array(tie("need"), { minLength: 1, maxLength: 2 }),
      }),
    },
  ),
})).need;
const stepUp: fc.Arbitrary<StepUp> = fc.record({
  maxAgeMs: fc.constantFrom(1, 2, 3),
  acr: fc.subarray(["x", "y"]),
  amr: fc.subarray(["k", "l"]),
});
const window = fc.record({
  kind: fc.constant("weekly" as const),
  zone: fc.constantFrom("UTC", "Asia/Tokyo"),
  days: fc.subarray([1, 3, 6], { minLength: 1 }),
  fromMinute: fc.constantFrom(0, 600),
  untilMinute: fc.constantFrom(540, 1_200),
});
const hours: fc.Arbitrary<ApproverHours> = fc.array(window, { minLength: 1, maxLength: 2 });
const reason = fc.constantFrom<ReasonRule>(
  { kind: "optional" },
  { kind: "required" },
  ...["A", "B", "C"].map((letter) => ({ kind: "pattern" as const, pattern: letter, example: letter })),
);
export const requirement: fc.Arbitrary<Requirement> = fc
  .record({
    need,
    denials: fc.integer({ min: 1, max: 3 }),
    veto: fc.subarray(groups),
    reason,
    assurance: fc.option(fc.constantFrom(...assurances), { nil: undefined }),
    stepUp: fc.option(stepUp, { nil: undefined }),
    hours: fc.option(hours, { nil: undefined }),
  })
  .map((drawn) =>
    makeRequirement(drawn.need, {
      denyThreshold: drawn.denials,
      vetoGroups: drawn.veto,
      reasonToApprove: drawn.reason,
      ...(drawn.assurance === undefined ? {} : { assurance: drawn.assurance }),
      ...(drawn.stepUp === undefined ? {} : { stepUp: drawn.stepUp }),
      ...(drawn.hours === undefined ? {} : { hours: [drawn.hours] }),
    }),
  );

/** Everything that a requirement could be met with. */
export interface World {
  readonly voters: readonly CastVote[];
  readonly reason: string;
  readonly denials: number;
}
export interface CastVote extends Voter {
  readonly assurance: (typeof assurances)[number];
  readonly proof: StepUpProof | undefined;
  readonly at: number;
}
const voter: fc.Arbitrary<CastVote> = fc.record({
  human: fc.nat({ max: 5 }).map((n) => asHumanId(`h${n}`)),
  groups: fc.subarray(groups),
  assurance: fc.constantFrom(...assurances),
  proof: fc.option(
    fc.record({
      at: fc.constantFrom(start - 1, start - 2, start - 3),
      acr: fc.constantFrom("x", "y", null),
      amr: fc.subarray(["k", "l"]),
    }),
    { nil: undefined },
  ),
  at: fc.nat({ max: 7 * 24 }).map((hour) => start + hour * 60 * minute),
});
export const world: fc.Arbitrary<World> = fc.record({
  voters: fc.uniqueArray(voter, { maxLength: 6, selector: ({ human }) => human }),
  reason: fc.constantFrom("", "A", "B A", "C B A", "A C B"),
  denials: fc.integer({ min: 0, max: 3 }),
});

/** Of a vote only what the requirement asks of it counts. */
export function isMet(asked: Requirement, voters: readonly CastVote[]): boolean {
  const isCast = (one: VoteConditions, { assurance, proof, at }: CastVote): boolean =>
    isAtLeast(assurance, minAssurance(one)) &&
    (one.stepUp === undefined || meetsStepUp(one.stepUp, proof, start)) &&
    isOpenAt(one.hours ?? [], at);
  const ways = listVoteModes(asked);
  const counting = voters.flatMap((one) => {
    const its = ways.filter((way) => isCast(way.asked, one));
    return its.length === 0 ? [] : [{ human: one.human, groups: its.flatMap((way) => way.as(one.groups)) }];
  });
  return solveNeed(asked.need, counting).met;
}

/** One answer for each part, so that no part can hide behind another. */
export function answers(asked: Requirement, given: World): readonly boolean[] {
  return [
    isMet(asked, given.voters),
    checkReason(asked.reasonToApprove, given.reason, "approve") === null,
    given.denials < asked.denyThreshold,
    asked.vetoGroups.length === 0 ||
      !asked.vetoGroups.some((group) => given.voters.some((one) => one.groups.includes(group))),
  ];
}

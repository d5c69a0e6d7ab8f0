// Tests when a vote is refused or stops counting, and what counting the votes does to a request.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Eligibility } from "../../src/approvals/lifecycle/events.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { applyEvents } from "../../src/approvals/lifecycle/step-through.ts";
import { countingVotes, invalidVoteReason, solveQuorum } from "../../src/approvals/quorum/counting-votes.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import type { DelegationId } from "../../src/core/ids.ts";
import { type Person, toPersonRef } from "../../src/core/person.ts";
import type { Request } from "../../src/core/records/request.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { ann, approved, asker, ballot, ben, both, claim, cleo, context, pending, stranger } from "./fixtures.ts";
import { codeOf, makeRequirement, ok, votes } from "./make.ts";

const contextWith = (person: Person, standing: Partial<Eligibility>) =>
  context({
    eligibilities: new Map([...context().eligibilities, [person.human, { ...eligibilityOf(person), ...standing }]]),
  });
const afterVote = (request: Request, by: Person, choice: "approve" | "deny" = "approve"): Request =>
  ok(step(request, ballot(request, by, choice), context())).request;
const jobsOf = (stepped: ReturnType<typeof step>): readonly string[] =>
  ok(stepped).effects.flatMap((effect) => (effect.kind === "schedule" ? [effect.job] : []));
const messageOf = (stepped: ReturnType<typeof step>): string => (isRefusal(stepped) ? stepped.message : "not refused");
/** Only the vote for `platform` needs a sign-in. */
const mixed = makeRequirement({
  kind: "all",
  of: [
    { ...votes(1, "leads"), cast: {} },
    { ...votes(1, "platform"), cast: { assurance: "linked" } },
  ],
});

describe("casting a vote", () => {
  test("a denial needs a reason, even where an approval needs none", () => {
    const codeFor = (choice: "approve" | "deny") =>
      codeOf(step(pending(), ballot(pending(), ann, choice, { reason: null }), context()));
    assert.deepEqual([codeFor("approve"), codeFor("deny")], ["not refused", "reason-required"]);
  });

  test("an approval that is not the last leaves the request waiting, and reminds nobody", () => {
    const stepped = step(pending(), ballot(pending(), ann), context());
    assert.deepEqual([ok(stepped).request.state, jobsOf(stepped)], ["pending", []]);
  });

  test("a delegate is told when it is the delegator who has not signed in", () => {
    const request = pending(makeRequirement(votes(1, "platform"), { assurance: "linked" }));
    const loan = { delegation: "d-1" as DelegationId, by: toPersonRef(ann), groups: ann.groups, weakGroups: [] };
    const standing = { assurance: "linked", delegated: [{ ...loan, assurance: "directory" }] } as const;
    const refusal = step(request, ballot(request, stranger), contextWith(stranger, standing));
    assert.ok(isRefusal(refusal));
    assert.match(refusal.message, /the person whom you stand in for is not signed in/);
  });

  test("a voter is told what the vote of their own group lacks, where other groups have other conditions", () => {
    const request: Request = { ...pending(), requirement: mixed };
    assert.match(messageOf(step(request, ballot(request, ann), context())), /you are not signed in with your company/);
  });

  test("of a voter's expired groups, the refusal names only those that could approve", () => {
    const standing = { groups: [], lapsedGroups: [...stranger.groups, ...ann.groups] };
    assert.match(
      messageOf(step(pending(), ballot(pending(), ann), contextWith(ann, standing))),
      /your membership in platform expired/,
    );
  });

  test("a second denial is refused as a denial", () => {
    const request = afterVote(pending({ ...both, denyThreshold: 2 }), ann, "deny");
    assert.match(messageOf(step(request, ballot(request, ann, "deny"), context())), /You have already denied/);
  });

  test("a request that can't be decrypted can be denied, but neither approved nor started", () => {
    const waiting: Request = { ...pending(), isUnreadable: true };
    assert.equal(codeOf(step(waiting, ballot(waiting, ann), context())), "request-unreadable");
    assert.equal(afterVote(waiting, ann, "deny").state, "denied");
    const ready: Request = { ...approved(), isUnreadable: true };
    assert.equal(codeOf(step(ready, claim(ready), context())), "request-unreadable");
  });
});

describe("a vote that was cast", () => {
  function whyVoid(request: Request, standing: Partial<Eligibility>): string | null {
    const [vote] = request.votes;
    assert.ok(vote !== undefined);
    assert.equal(countingVotes(request, vote.choice, context().eligibilities).length, 1);
    return invalidVoteReason(request, vote, contextWith(ann, standing).eligibilities);
  }

  test("it stops counting when the voter turns out to be the requester", () => {
    assert.equal(whyVoid(afterVote(pending(), ann), { alsoKnownAs: [asker.human] }), "can't approve their own change");
  });

  test("it counts once when two voters turn out to be one person", () => {
    const request = afterVote(afterVote(pending({ ...both, denyThreshold: 3 }), ann, "deny"), ben, "deny");
    const { eligibilities } = contextWith(ben, { alsoKnownAs: [ann.human] });
    assert.deepEqual(
      countingVotes(request, "deny", eligibilities).map(({ human }) => human),
      [ann.human],
    );
  });

  test("it fills only the slots whose conditions the voter meets", () => {
    const request: Request = { ...afterVote(afterVote(pending(), ben), cleo), requirement: mixed };
    assert.deepEqual(solveQuorum(request, context().eligibilities), {
      met: false,
      missing: [{ count: 1, groups: ["platform"] }],
    });
  });

  for (const choice of ["approve", "deny"] as const)
    test(`a vote to ${choice} stops counting when the voter leaves the group`, () => {
      const request = afterVote(pending({ ...both, denyThreshold: 2 }), ann, choice);
      assert.equal(whyVoid(request, { groups: [] }), "is no longer in a group that can approve it");
    });
});

describe("counting again", () => {
  const recount = { kind: "recount" } as const;
  /** Ben approved while Ann's approval did not count. */
  function enoughNow(): Request {
    const request = afterVote(pending(), ann);
    return ok(step(request, ballot(request, ben), contextWith(ann, { groups: [] }))).request;
  }

  test("it approves a waiting request whose votes are enough now", () => {
    assert.equal(enoughNow().state, "pending");
    assert.equal(ok(step(enoughNow(), recount, context())).request.state, "approved");
  });

  test("it does not approve a request that has expired", () => {
    assert.equal(codeOf(step(enoughNow(), recount, context({ now: enoughNow().expiresAt }))), "expired");
  });

  test("it changes nothing while votes are missing, or once the request is approved", () => {
    assert.equal(codeOf(step(afterVote(pending(), ann), recount, context())), "already-so");
    assert.equal(codeOf(step(approved(), recount, context())), "already-so");
  });
});

test("votes that are applied as one step update the direct messages once, and keep their other jobs", () => {
  const request: Request = { ...pending(), asked: { rung: 1, userIds: ["ann", "ben"] } };
  assert.deepEqual(jobsOf(applyEvents(step, request, [ballot(request, ann), ballot(request, ben)], context())), [
    "execute",
    "expire",
    "digest",
  ]);
  const events = [ballot(request, ann), ballot(request, ben), claim(request)] as const;
  assert.deepEqual(jobsOf(applyEvents(step, request, events, context())), ["execute", "expire", "digest", "recover"]);
});

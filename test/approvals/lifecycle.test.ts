// Tests each rule of a request's lifecycle until execution starts.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Effect } from "../../src/approvals/lifecycle/events.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { findEligibleApprovers } from "../../src/approvals/quorum/eligible.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import { digestOf } from "../../src/core/json/digest.ts";
import { toPersonRef } from "../../src/core/person.ts";
import type { Need } from "../../src/core/policy/policy.ts";
import { activeVotes, type Request } from "../../src/core/records/request.ts";
import { threadCpuMs } from "../support/cpu-time.ts";
import {
  ann,
  approved,
  asker,
  ballot,
  ben,
  both,
  claim,
  cleo,
  codes,
  context,
  everyone,
  executing,
  pending,
  stranger,
} from "./fixtures.ts";
import * as make from "./make.ts";
import { codeOf, makeRequirement, minute, ok, start, votes } from "./make.ts";

test("Guarantee (approvals): Nobody can approve a request before its card is posted", () => {
  const request = make.opened(both, everyone);
  assert.equal(codeOf(step(request, ballot(request, ann), context())), "request-not-posted");
});

test("a card that was deleted and posted again is the card from then on; its votes stand, and it is recorded", () => {
  const request = ok(step(pending(), ballot(pending(), ann), context())).request;
  const { request: moved, effects } = ok(step(request, { kind: "reposted", cardTs: "3.4" }, context()));
  assert.deepEqual([moved.card.ts, moved.state, moved.postedAt], ["3.4", "pending", request.postedAt]);
  assert.equal(activeVotes(moved).length, 1);
  assert.deepEqual(
    effects.map((effect) => effect.kind === "audit" && [effect.event.code, effect.event.details]),
    [["request.posted", { ts: "3.4", reposted: true }]],
  );
  assert.equal(codeOf(step(moved, { kind: "reposted", cardTs: "3.4" }, context())), "already-so");
  const unposted = make.opened(both, everyone);
  assert.equal(codeOf(step(unposted, { kind: "reposted", cardTs: "3.4" }, context())), "request-not-posted");
});

test("the approvals complete: one transition, recorded, one job of the request's version", () => {
  const before = ok(step(pending(), ballot(pending(), ann), context())).request;
  assert.equal(before.says, "1 approval from leads");
  const { request, effects } = ok(step(before, ballot(before, ben), context()));
  assert.equal(request.state, "approved");
  assert.equal(request.startBy, start + 15 * minute);
  assert.deepEqual(codes(effects), ["vote.cast", "request.approved"]);
  const jobs = effects.flatMap((effect) => (effect.kind === "schedule" ? [effect.id] : []));
  assert.deepEqual(jobs, [`execute:${request.id}:1`, `expire:${request.id}:1:${start + 15 * minute}`]);
});

test("complete again after a vote was taken back stores the same job again", () => {
  const jobOf = (effects: readonly Effect[]) =>
    effects.flatMap((effect) => (effect.kind === "schedule" && effect.job === "execute" ? [effect.id] : []));
  const before = ok(step(pending(), ballot(pending(), ann), context())).request;
  const first = ok(step(before, ballot(before, ben), context()));
  const back = ok(step(first.request, { kind: "withdraw", by: ben }, context({ now: start + 1 }))).request;
  assert.equal(back.state, "pending");
  const second = ok(step(back, ballot(back, ben), context({ now: start + 2 })));
  assert.equal(second.request.state, "approved");
  assert.equal(jobOf(second.effects).length, 1);
  assert.deepEqual(jobOf(second.effects), jobOf(first.effects));
});

describe("who does not count", () => {
  test("Guarantee (approvals): Nobody can approve their own request, not even from another account", () => {
    const request = pending();
    assert.equal(codeOf(step(request, ballot(request, asker), context())), "own-request");
    const alias = { ...cleo, human: asker.human };
    assert.equal(codeOf(step(request, ballot(request, alias), context())), "own-request");
  });

  test("Guarantee (approvals): Nobody can approve a manifest that they wrote", () => {
    const request = { ...pending(), authors: [toPersonRef(ann)] };
    assert.equal(codeOf(step(request, ballot(request, ann), context())), "own-request");
  });

  test("somebody outside the groups, somebody unknown, somebody who left", () => {
    const request = pending();
    assert.equal(codeOf(step(request, ballot(request, stranger), context())), "not-eligible");
    assert.equal(codeOf(step(request, ballot(request, ann), context({ eligibilities: new Map() }))), "not-a-member");
    const left = new Map([[ann.human, { ...eligibilityOf(ann), active: false }]]);
    assert.equal(codeOf(step(request, ballot(request, ann), context({ eligibilities: left }))), "not-a-member");
  });
});

describe("request, version, digest and nonce must be the record's", () => {
  const request = pending();
  const forged: readonly (readonly [string, object, string])[] = [
    ["another request", { request: "r-0000000" }, "forged-vote"],
    ["another nonce", { nonce: "guess" }, "forged-vote"],
    ["another digest", { digest: digestOf("else") }, "stale-card"],
    ["an older version", { version: 0 }, "stale-card"],
    ["a later version", { version: 2 }, "stale-card"],
  ];
  for (const [name, more, code] of forged)
    test(name, () => assert.equal(codeOf(step(request, ballot(request, ann, "approve", more), context())), code));
});

describe("votes", () => {
  test("the same vote twice is one vote", () => {
    const once = ok(step(pending(), ballot(pending(), ann), context())).request;
    assert.equal(codeOf(step(once, ballot(once, ann), context())), "already-voted");
  });

  test("who changes their mind has one vote, and both are in the record", () => {
    const requirement = { ...both, denyThreshold: 2 };
    const once = ok(step(pending(requirement), ballot(pending(requirement), ann), context())).request;
    const { request } = ok(step(once, ballot(once, ann, "deny"), context()));
    assert.deepEqual(
      activeVotes(request).map((vote) => vote.choice),
      ["deny"],
    );
    assert.equal(request.votes.length, 2);
  });

  test("Guarantee (approvals): A request ends when enough people deny it, or when one member of its veto group does", () => {
    const two = { ...both, denyThreshold: 2, vetoGroups: [asGroupName("sales")] };
    const once = ok(step(pending(two), ballot(pending(two), ann, "deny"), context())).request;
    assert.equal(once.state, "pending");
    assert.equal(ok(step(once, ballot(once, ben, "deny"), context())).request.state, "denied");
    assert.equal(ok(step(once, ballot(once, stranger, "deny"), context())).request.state, "denied");
    assert.equal(codeOf(step(once, ballot(once, stranger), context())), "not-eligible");
  });

  test("Guarantee (approvals): An approver can withdraw their approval until the change starts", () => {
    const back = ok(step(approved(), { kind: "withdraw", by: ann }, context())).request;
    assert.deepEqual([back.state, back.startBy, back.says], ["pending", null, "1 approval from platform"]);
    assert.equal(codeOf(step(back, { kind: "withdraw", by: ann }, context())), "no-vote");
    assert.equal(codeOf(step(executing(), { kind: "withdraw", by: ann }, context())), "execution-started");
  });

  test("an approved request can still be denied until it starts", () => {
    assert.equal(ok(step(approved(), ballot(approved(), cleo, "deny"), context())).request.state, "denied");
  });
});

describe("reasons", () => {
  test("Guarantee (approvals): A denial always needs a reason, and requests and approvals need one if the policy says so", () => {
    const strict = { ...both, reasonToApprove: { kind: "pattern", pattern: "OPS-\\d+", example: "OPS-12" } } as const;
    const request = pending(strict);
    const cast = (reason: string | null, choice: "approve" | "deny") =>
      codeOf(step(request, ballot(request, ann, choice, { reason }), context()));
    assert.deepEqual(
      [cast(null, "deny"), cast("  ", "deny"), cast("no", "deny")],
      ["reason-required", "reason-required", "not refused"],
    );
    assert.deepEqual(
      [cast(null, "approve"), cast("fine", "approve"), cast("see OPS-7", "approve")],
      ["reason-required", "reason-pattern", "not refused"],
    );
    const needingReason = make.makeOpening({ ...both, reasonToAsk: { kind: "required" } }, everyone);
    assert.equal(codeOf(openRequest(needingReason)), "reason-required");
  });

  test("a pattern that hangs other engines answers within 50 ms", () => {
    const strict = { ...both, reasonToApprove: { kind: "pattern", pattern: "^(a+)+$", example: "a" } } as const;
    const request = pending(strict);
    const vote = ballot(request, ann, "approve", { reason: `${"a".repeat(2_000)}!` });
    assert.ok(threadCpuMs(() => step(request, vote, context())) < 50);
  });
});

test("what nobody could ever approve is not asked, counting the asker out", () => {
  const opening = make.makeOpening(makeRequirement(votes(1, "platform")), [asker, ben]);
  assert.equal(codeOf(openRequest(opening)), "unreachable-quorum");
});

test("where anybody may countersign, it is asked although nobody is listed; a part for a group still needs its people", () => {
  const anybody = make.makeOpening(makeRequirement(votes(2)), []);
  assert.equal(codeOf(openRequest(anybody)), "not refused");
  const mixed = makeRequirement({ kind: "all", of: [votes(1), votes(1, "leads")] });
  assert.equal(codeOf(openRequest(make.makeOpening(mixed, []))), "unreachable-quorum");
  assert.equal(codeOf(openRequest(make.makeOpening(mixed, [asker, ben]))), "not refused");
});

describe("drift", () => {
  const next = {
    plan: make.makePlan("two"),
    requirement: both,
    rules: [],
    policyDigest: make.policyDigest,
    nonce: make.nonceOf(2),
  };

  test("Guarantee (approvals): When the effect of a request changes, its approvals are void and its approvers see which lines changed", () => {
    const { request, effects } = ok(
      step(approved(), { kind: "replanned", ...next, changed: ["- a", "+ b"] }, context()),
    );
    assert.deepEqual([request.state, request.version, activeVotes(request).length], ["planned", 2, 0]);
    assert.deepEqual(codes(effects), ["request.replanned", "vote.voided"]);
    const told = effects.find((effect) => effect.kind === "tell");
    assert.deepEqual(
      told?.recipients.map((person) => person.name),
      ["ann", "ben"],
    );
    assert.deepEqual(told?.changed, ["- a", "+ b"]);
    assert.equal(codeOf(step(request, ballot(request, ann), context())), "request-not-posted");
  });

  test("the same meaning keeps them", () => {
    const same = { ...next, plan: make.makePlan("one") };
    assert.equal(codeOf(step(approved(), { kind: "replanned", ...same, changed: [] }, context())), "already-so");
  });

  test("a new plan never needs less than the old one did", () => {
    const { request } = ok(step(approved(), { kind: "replanned", ...next, requirement: null, changed: [] }, context()));
    assert.deepEqual(request.requirement, both);
    const less = { ...next, requirement: makeRequirement(votes(1, "leads"), { denyThreshold: 3 }) };
    const kept = ok(step(approved(), { kind: "replanned", ...less, changed: [] }, context())).request.requirement;
    assert.deepEqual([kept?.need, kept?.denyThreshold], [both.need, 1]);
  });

  test("what needed no approval is asked anew by its asker", () => {
    const free = make.opened(null, everyone);
    assert.equal(free.state, "approved");
    const { request } = ok(step(free, { kind: "replanned", ...next, requirement: null, changed: [] }, context()));
    assert.equal(request.state, "cancelled");
  });
});

describe("time", () => {
  test("Guarantee (approvals): A request that is not approved in time expires", () => {
    const late = context({ now: start + 120 * minute });
    assert.equal(codeOf(step(pending(), ballot(pending(), ann), late)), "expired");
    const { request, effects } = ok(step(pending(), { kind: "tick" }, late));
    assert.deepEqual([request.state, codes(effects)], ["expired", ["request.expired"]]);
    assert.equal(codeOf(step(pending(), { kind: "tick" }, context())), "already-so");
  });

  test("people are asked in rings: at once, after a third and after two thirds of its life, each once for a version", () => {
    const { request, effects } = ok(step(make.opened(both, everyone), { kind: "posted", cardTs: "1.2" }, context()));
    const jobs = effects.flatMap((effect) => (effect.kind === "schedule" ? [[effect.id, effect.dueAt - start]] : []));
    const named = (ring: number) => `remind:${request.id}:1:${ring}`;
    assert.deepEqual(jobs, [
      [named(1), 0],
      [named(2), 40 * minute],
      [named(3), 80 * minute],
    ]);
    const ring = { kind: "ring", version: 1, ring: 2, mentioned: [toPersonRef(ann)], named: [], why: "can" } as const;
    const asked = ok(step(request, ring, context()));
    assert.deepEqual(codes(asked.effects), ["approvers.asked"]);
    assert.deepEqual(asked.request.asked, { rung: 2, userIds: ["ann"] });
    for (const again of [ring, { ...ring, ring: 1 } as const])
      assert.equal(codeOf(step(asked.request, again, context())), "already-so");
    assert.equal(codeOf(step(request, { ...ring, version: 2 }, context())), "already-so");
    assert.equal(codeOf(step(approved(), ring, context())), "already-so");
  });

  test("Guarantee (approvals): An approved change that does not start in time needs new approvals", () => {
    const late = context({ now: start + 15 * minute });
    assert.equal(codeOf(step(approved(), claim(approved()), late)), "expired");
    const { request } = ok(step(approved(), { kind: "tick" }, late));
    assert.deepEqual([request.state, activeVotes(request).length], ["pending", 0]);
  });
});

describe("who can countersign", () => {
  const candidates = everyone.map((person) => ({ person: toPersonRef(person), ...eligibilityOf(person) }));

  test("what is missing and how many can give it, without the asker and those who did", () => {
    assert.equal(
      findEligibleApprovers(pending(), candidates).message,
      "1 approval from platform and 1 approval from leads (3 people can approve)",
    );
    const request = ok(step(pending(), ballot(pending(), ben), context())).request;
    const waiting = findEligibleApprovers(request, candidates);
    assert.equal(waiting.message, "1 approval from platform (2 people can approve)");
    assert.deepEqual(
      waiting.eligible.map((person) => person.name),
      ["ann", "cleo"],
    );
  });

  test("of several ways the easiest is named, with its own people; the others are counted", () => {
    const dora = make.makePerson("dora", ["security"]);
    const all = [...candidates, { person: toPersonRef(dora), ...eligibilityOf(dora) }];
    const choice = (...of: Need[]) => pending(makeRequirement({ kind: "any", of }));
    const says = (request: Request) => {
      const { message: words, easiest, eligible } = findEligibleApprovers(request, all);
      return [words, easiest.map(({ name }) => name), eligible.length];
    };
    assert.deepEqual(says(choice(votes(2, "platform"), votes(1, "security"))), [
      "1 approval from security (1 person can approve, 2 more could instead)",
      ["dora"],
      3,
    ]);
    // As near as each other: the one with more people.
    assert.deepEqual(says(choice(votes(1, "security"), votes(1, "platform"))), [
      "1 approval from platform (2 people can approve, 1 more could instead)",
      ["ann", "cleo"],
      3,
    ]);
    // Whoever has begun one way has made it the nearer one.
    const begun = choice(votes(2, "leads"), votes(2, "platform"));
    const request = ok(step(begun, ballot(begun, ann), context())).request;
    assert.match(
      findEligibleApprovers(request, all).message,
      /^1 approval from platform \(1 person can approve, 1 more could instead/,
    );
  });

  test("somebody counts who helps by letting another voter move to another slot", () => {
    const request = ok(step(pending(), ballot(pending(), cleo), context())).request;
    assert.deepEqual(
      findEligibleApprovers(request, candidates).eligible.map((person) => person.name),
      ["ann", "ben"],
    );
  });

  test("where anybody can, nobody is counted; the asker still can't", () => {
    const request = pending(makeRequirement(votes(2)));
    assert.equal(
      findEligibleApprovers(request, []).message,
      "2 approvals from anybody (everybody but the requester can approve)",
    );
    assert.equal(codeOf(step(request, ballot(request, asker), context())), "own-request");
    const once = ok(step(request, ballot(request, stranger), context())).request;
    const voted = candidates.filter(({ person }) => person.human === stranger.human);
    assert.equal(
      findEligibleApprovers(once, voted).message,
      "1 approval from anybody (everybody but the requester can approve)",
    );
    assert.equal(ok(step(once, ballot(once, ann), context())).request.state, "approved");
  });

  test("two accounts of one human are one person", () => {
    const twin = { ...eligibilityOf(ann), person: { ...toPersonRef(ann), userId: "ann2" } };
    const other = { ...eligibilityOf(ann), person: { human: asHumanId("x"), userId: "x", name: "x" }, active: false };
    assert.equal(findEligibleApprovers(pending(), [...candidates, twin, other]).eligible.length, 3);
  });
});

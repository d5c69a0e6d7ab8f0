// Tests signed votes in the lifecycle, and rules that demand a passkey or accept one for a fresh sign-in.

import assert from "node:assert/strict";
import { test } from "node:test";
import { compareOutcomes, decideOutcome } from "../../src/approvals/compare/outcome.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { requirementCovers } from "../../src/approvals/policy/steps.ts";
import { requireEach, stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import { invalidVoteReason, solveQuorum } from "../../src/approvals/quorum/counting-votes.ts";
import { findEligibleApprovers } from "../../src/approvals/quorum/eligible.ts";
import { formatApprovalDemands } from "../../src/approvals/quorum/format-demands.ts";
import { countingProofs } from "../../src/approvals/quorum/step-up.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import { type Person, toPersonRef } from "../../src/core/person.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import type { Request } from "../../src/core/records/request.ts";
import { ann, asker, ballot, ben, cleo, context, everyone, pending, stranger } from "./fixtures.ts";
import * as make from "./make.ts";

const { codeOf, makeOpening, makeRequirement, minute, ok, start, votes } = make;

const stepUp = { maxAgeMs: 5 * minute, acr: [], amr: [] };
const oneOf = (group: string, more: Partial<Requirement> = {}) => makeRequirement(votes(1, group), more);
const plain = oneOf("platform");
const byPasskey = oneOf("platform", { passkey: true });
const bySignIn = oneOf("platform", { stepUp });
const byEither = oneOf("platform", { stepUp, passkeyMeetsStepUp: true });

const linked = context({
  eligibilities: new Map(everyone.map((one) => [one.human, { ...eligibilityOf(one), assurance: "linked" }])),
});
const waiting = (requirement: Requirement): Request => ({ ...pending(), requirement });
const signIn = { stepUp: { at: start, acr: null, amr: [] } };

function signed(request: Request, by: Person, changed: object = {}) {
  const { id, version, plan } = request;
  const vote = { request: id, version, digest: plan.digest, choice: "approve", userId: by.account.userId };
  const statement = { kind: "vote", ...vote, nonce: `nonce of ${by.name}`, ...changed };
  return { passkey: { key: "k", authenticatorData: "a", clientDataJSON: "c", signature: "s", statement } };
}

/** What becomes of an approval without a proof, with a passkey, and with a fresh sign-in. */
function outcomes(requirement: Requirement, by = ann, more: object = {}): readonly string[] {
  const request = waiting(requirement);
  return [{}, signed(request, by), signIn].map((proof) => {
    const stepped = step(request, ballot(request, by, "approve", { ...proof, ...more }), linked);
    return "request" in stepped ? stepped.request.state : codeOf(stepped);
  });
}

test("a signature is stored with its vote, and stands whole in the audit entry", () => {
  const request = pending();
  const { passkey } = signed(request, ann);
  const applied = ok(step(request, ballot(request, ann, "approve", { passkey }), context()));

  assert.deepEqual(applied.request.votes[0]?.passkey, passkey);
  const entries = applied.effects.flatMap((effect) => (effect.kind === "audit" ? [effect.event] : []));
  assert.deepEqual(entries.find(({ code }) => code === "vote.cast")?.details.passkey, passkey);
});

test("Guarantee (approvals): a signature counts only for its own request, version, digest, choice and voter", () => {
  const request = pending();
  const changes = [
    { kind: "action" },
    { request: "r-0000000" },
    { version: 2 },
    { digest: make.policyDigest },
    { choice: "deny" },
    { userId: ben.account.userId },
    { more: "than a vote" },
  ];

  for (const changed of changes) {
    const vote = ballot(request, ann, "approve", signed(request, ann, changed));
    assert.equal(codeOf(step(request, vote, context())), "passkey-refused", JSON.stringify(changed));
  }
});

test("Guarantee (approvals): a signature can't bring back a vote that was withdrawn", () => {
  const request = pending();
  const vote = ballot(request, ann, "approve", signed(request, ann));
  const voted = ok(step(request, vote, context())).request;
  const withdrawn = ok(step(voted, { kind: "withdraw", by: ann }, context())).request;

  assert.equal(codeOf(step(withdrawn, vote, context())), "passkey-refused");
  const anew = ballot(request, ann, "approve", signed(request, ann, { nonce: "another" }));
  assert.equal(codeOf(step(withdrawn, anew, context())), "not refused");
});

test("Guarantee (approvals): only a passkey meets a rule that demands one", () => {
  const expected = ["passkey-required", "approved", "passkey-required"];
  assert.deepEqual(outcomes(byPasskey), expected);
  assert.deepEqual(outcomes(stricterRequirement(plain, byPasskey)), expected);
  assert.deepEqual(outcomes(stricterRequirement(byEither, byPasskey)), expected);

  const request = waiting(byPasskey);
  assert.equal(ok(step(request, ballot(request, ann, "deny"), context())).request.state, "denied");
});

test("Guarantee (approvals): a passkey meets a demand for a fresh sign-in only where each such rule says so", () => {
  const onlySignIn = ["step-up-required", "step-up-required", "approved"];
  const either = ["step-up-required", "approved", "approved"];
  const byAssurance = oneOf("platform", { assurance: "linked-step-up" });

  assert.deepEqual(outcomes(bySignIn), onlySignIn);
  assert.deepEqual(outcomes(byAssurance), onlySignIn);
  assert.deepEqual(outcomes(byEither), either);
  assert.deepEqual(outcomes({ ...byAssurance, passkeyMeetsStepUp: true }), either);
  assert.deepEqual(outcomes(stricterRequirement(byEither, plain)), either);
  for (const strict of [bySignIn, byAssurance])
    for (const merge of [stricterRequirement, requireEach]) {
      assert.notEqual(outcomes(merge(byEither, strict))[1], "approved");
      assert.notEqual(outcomes(merge(strict, byEither))[1], "approved");
    }
});

test("a passkey that stands in for the sign-in does not stand in for the linked account", () => {
  const request = waiting(byEither);
  assert.equal(codeOf(step(request, ballot(request, ann, "approve", signed(request, ann)), context())), "not-linked");
});

test("an unsigned vote stops counting when the policy comes to demand a passkey", () => {
  const request = pending(plain);
  const voted = ok(step(request, ballot(request, ann), context())).request;
  assert.equal(solveQuorum({ ...voted, requirement: requireEach(plain, byPasskey) }, linked.eligibilities).met, false);
});

test("a passkey is asked only of those whom its rule needs, and nobody is caught between two rules", () => {
  const leadsSign = oneOf("leads", { passkey: true });
  const withPlain = stricterRequirement(plain, leadsSign);

  assert.deepEqual(outcomes(withPlain, ann), ["pending", "pending", "pending"]);
  assert.deepEqual(outcomes(withPlain, cleo), ["passkey-required", "pending", "passkey-required"]);
  assert.equal(outcomes(withPlain, cleo, { lacksPasskey: true })[0], "pending");
  assert.equal(outcomes(withPlain, ben, { lacksPasskey: true })[0], "passkey-required");
  assert.deepEqual(outcomes(stricterRequirement(bySignIn, leadsSign), cleo), [
    "step-up-required",
    "pending",
    "pending",
  ]);
});

test("the page offers only the proofs that count", () => {
  const offered = (requirement: Requirement) =>
    countingProofs(waiting(requirement), { human: ann.human, assurance: "linked", at: start }, linked.eligibilities);
  assert.deepEqual([plain, byPasskey, bySignIn, byEither].map(offered), [
    [],
    ["passkey"],
    ["sign-in"],
    ["passkey", "sign-in"],
  ]);
});

test("a request is refused at once if too few of its approvers have a passkey", () => {
  const opens = (requirement: Requirement, ...owners: readonly Person[]) => {
    const passkeyOwners = owners.map(({ human }) => human);
    return codeOf(openRequest({ ...makeOpening(requirement, everyone), passkeyOwners })) === "not refused";
  };
  const byAnybody = makeRequirement(votes(1), { passkey: true });

  assert.deepEqual([opens(byPasskey), opens(byPasskey, asker, ben), opens(byPasskey, ann)], [false, false, true]);
  assert.deepEqual([opens(byAnybody), opens(byAnybody, asker), opens(byAnybody, stranger)], [false, false, true]);
  assert.equal(opens(stricterRequirement(byPasskey, oneOf("leads")), ann), true);
  assert.equal(opens(stricterRequirement(byPasskey, bySignIn), ...everyone), false);
});

test("the card says what is demanded, and counts only the approvers who have a key", () => {
  assert.deepEqual(formatApprovalDemands(byPasskey), ["Each approval needs a passkey, on the web page."]);
  assert.equal(
    formatApprovalDemands(byEither)[0],
    "Each approval needs a passkey, on the web page, or a fresh sign-in, at most 5 min old.",
  );

  const candidates = [ann, cleo].map((one) => ({
    person: toPersonRef(one),
    ...eligibilityOf(one),
    lacksPasskey: one === cleo,
  }));
  assert.equal(
    findEligibleApprovers(waiting(byPasskey), candidates).message,
    "1 approval from platform (1 person can approve)",
  );
});

test("to drop a passkey, or to accept one for a sign-in, makes a policy easier", () => {
  const outcome = (requirement: Requirement) =>
    decideOutcome(make.makePolicy([make.makeRule("one", {}, { kind: "approvals", requirement })]), make.makeQuestion());
  const pairs = [
    [byPasskey, plain],
    [bySignIn, byEither],
  ] as const;

  for (const [strict, lenient] of pairs) {
    assert.equal(compareOutcomes([outcome(strict), outcome(lenient)])?.direction, "easier");
    assert.equal(compareOutcomes([outcome(lenient), outcome(strict)])?.direction, "harder");
    assert.equal(requirementCovers(lenient, strict), false);
  }
});

function castBy(by: Person, proof: object = {}) {
  const request = pending();
  return ok(step(request, ballot(request, by, "approve", proof), linked)).request.votes[0] ?? assert.fail("no vote");
}

test("the removal of a key voids its approval, and leaves its denial", () => {
  const vote = castBy(ann, signed(pending(), ann));
  const removed = new Map([[ann.human, { ...eligibilityOf(ann), removedKey: "k" }]]);
  assert.match(invalidVoteReason(pending(), vote, removed) ?? "", /passkey that was removed/);
  assert.equal(invalidVoteReason(pending(), { ...vote, choice: "deny" }, removed), null);
});

test("the reason for voiding a vote names the proof that it lacks", () => {
  const reasonUnder = (rule: Requirement) => invalidVoteReason(waiting(rule), castBy(ann), linked.eligibilities);
  assert.equal(reasonUnder(plain), null);
  assert.match(reasonUnder(byPasskey) ?? "", /without the passkey/);
  assert.match(reasonUnder(bySignIn) ?? "", /without the fresh sign-in/);
});

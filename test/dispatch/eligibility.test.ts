// Tests that the requester is never listed as an eligible approver, under any of their ids.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findEligibleApprovers } from "../../src/approvals/quorum/eligible.ts";
import { asHumanId } from "../../src/core/ids.ts";
import type { Member, People } from "../../src/core/ports/people.ts";
import { refuse } from "../../src/core/refusal.ts";
import { listCandidates } from "../../src/dispatch/decide/eligibility.ts";
import { asker, pending } from "../approvals/fixtures.ts";
import { makeRequirement, votes } from "../approvals/make.ts";

const nobody = refuse("identity-unknown", "not asked in this test", "");

function peopleOf(members: readonly Member[]): People {
  return { members: async () => members, person: async () => nobody, channel: async () => nobody };
}

test("whoever signed in after asking is not among those who can approve it", async () => {
  const requirement = makeRequirement(votes(1, "platform"));
  const request = pending(requirement);
  const signedIn = { ...request.requester, human: asHumanId("oidc:issuer#sub"), alsoKnownAs: [asker.human] };
  const other = { human: asHumanId("slack:other"), userId: "U0OTHER01", name: "other" };
  const candidates = await listCandidates(peopleOf([signedIn, other]), request, requirement);
  assert.ok("length" in candidates);
  assert.deepEqual(
    findEligibleApprovers(request, candidates).eligible.map(({ name }) => name),
    ["other"],
  );
});

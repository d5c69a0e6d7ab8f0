// Tests what a cookie alone may do on the web page, and for what a proof counts.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Change } from "../../src/core/records/plan.ts";
import type { ProofDemands, WebProof } from "../../src/core/records/web.ts";
import { type Attempt, checkProof } from "../../src/dispatch/check-proof.ts";
import { ann } from "../approvals/fixtures.ts";
import { makePlan, policyDigest, start } from "../approvals/make.ts";

const plan = makePlan("Restart checkout");
const shown: ProofDemands = { title: plan.title, ways: ["passkey", "sign-in"], stepUp: null, digest: plan.digest };
const cookie: WebProof = { kind: "cookie" };
const signIn: WebProof = { kind: "sign-in", signIn: { at: start, acr: null, amr: [] }, confirmed: shown };
const approval: Attempt = { kind: "vote", choice: "approve" };
const origin = { account: ann.account, channelId: "ann", threadTs: null, surface: "form", deliveryKey: "k" } as const;

const passes = (web: WebProof, attempt: Attempt, changed: Partial<ProofDemands> = {}): boolean =>
  checkProof({ ...origin, web }, attempt, { ...shown, ...changed }) === null;

const requestOf = (...changes: Change[]): Attempt => ({ kind: "request", plan: { ...plan, changes } });

test("a cookie alone denies and halts, and does nothing else", () => {
  const halt = { kind: "setting", setting: "halted", before: null, after: { reason: "it loops" } } as const;
  assert.equal(passes(cookie, { kind: "vote", choice: "deny" }), true);
  assert.equal(passes(cookie, requestOf(halt)), true);

  for (const [what, attempt] of [
    ["an approval", approval],
    ["a button", { kind: "other" }],
    ["a plan without changes", requestOf()],
    ["a halt with another change", requestOf(halt, ...plan.changes)],
    ["the end of a halt", requestOf({ ...halt, after: null })],
    ["another setting", requestOf({ ...halt, setting: "freezes" })],
  ] as const)
    assert.equal(passes(cookie, attempt), false, what);
});

test("a sign-in is not enough if a passkey is demanded by the time it arrives", () => {
  assert.equal(passes(signIn, approval), true);
  assert.equal(passes(signIn, approval, { ways: ["passkey"] }), false);
});

test("a proof counts only for the title and the plan that were shown, whereas a vote goes by its version", () => {
  const request = requestOf(...plan.changes);
  assert.equal(passes(signIn, request), true);
  assert.equal(passes(signIn, request, { title: "Restart payments" }), false);
  assert.equal(passes(signIn, request, { digest: policyDigest }), false);
  assert.equal(passes(signIn, approval, { digest: policyDigest }), true);
});

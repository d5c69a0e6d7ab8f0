// Tests who is called at once for a request, and that each call happens once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approversToCall, type CallFacts } from "../../src/approvals/lifecycle/approvers-to-call.ts";
import type { LifecycleEvent } from "../../src/approvals/lifecycle/events.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import { calledText, remindButtons } from "../../src/changes/render/review.ts";
import { asGroupName, type DelegationId } from "../../src/core/ids.ts";
import { type Person, toPersonRef } from "../../src/core/person.ts";
import type { Need, Requirement } from "../../src/core/policy/policy.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import { ann, asker, ben, context, pending } from "./fixtures.ts";
import { codeOf, makePerson, makeRequirement, ok, start, votes } from "./make.ts";

const many = (group: string, count: number): readonly Person[] =>
  Array.from({ length: count }, (_, index) => makePerson(`${group}-${index}`, [group]));

function called(
  need: Need,
  people: readonly Person[],
  facts: Partial<CallFacts> = {},
  more: Partial<Requirement> = {},
): readonly string[] {
  const candidates = people.map((one) => ({ person: toPersonRef(one), ...eligibilityOf(one) }));
  const request = { ...pending(), requirement: makeRequirement(need, more) };
  const usual = { shifts: new Map(), notified: new Set<string>(), involved: [], isUrgent: false, now: start };
  return approversToCall(request, { candidates, ...usual, ...facts }).map(({ userId }) => userId);
}

const onCall = (...userIds: readonly string[]) => new Map([[asGroupName("leads"), new Set(userIds)]]);

test("of a large group a quorum and one more are called, twice the quorum in a P0 or P1, and others on other days", () => {
  const leads = many("leads", 200);
  assert.equal(called(votes(2, "leads"), leads).length, 3);
  assert.equal(called(votes(2, "leads"), leads, { isUrgent: true }).length, 4);
  assert.deepEqual(called(votes(2, "leads"), leads, { now: start + 1 }), called(votes(2, "leads"), leads));
  assert.notDeepEqual(called(votes(2, "leads"), leads, { now: start + dayMs }), called(votes(2, "leads"), leads));
});

test("each needed group is called, but not the requester, a later stage, or anybody under ping: none", () => {
  const people = [asker, ...many("leads", 50), ...many("platform", 1)];
  const of = [votes(1, "platform"), votes(1, "leads")];
  const all = called({ kind: "all", of }, people, { isUrgent: true });
  assert.deepEqual(all.map((id) => id.split("-")[0]).sort(), ["leads", "leads", "platform"]);
  assert.deepEqual(called({ kind: "stages", of }, people, { isUrgent: true }), ["platform-0"]);
  assert.deepEqual(called({ kind: "all", of }, people, { isUrgent: true }, { ping: "none" }), []);
});

test("people who are not on call are called only in a P0 or P1, those of the incident first", () => {
  const leads = many("leads", 20);
  const facts = { shifts: onCall("leads-7"), notified: new Set(["leads-7"]), involved: ["leads-13"] };
  assert.deepEqual(called(votes(1, "leads"), leads, facts), ["leads-7"]);
  assert.deepEqual(called(votes(1, "leads"), leads, { shifts: onCall() }), []);
  assert.deepEqual(called(votes(1, "leads"), leads, { ...facts, isUrgent: true }), ["leads-7", "leads-13"]);
});

test("a stand-in is called in place of the person who is away", () => {
  const dora = makePerson("dora", ["leads"]);
  const loan = { delegation: "d-4k7m2qx" as DelegationId, by: toPersonRef(dora), assurance: dora.assurance };
  const emil = { ...makePerson("emil"), lent: [{ ...loan, groups: dora.groups, weakGroups: [], until: start + 1 }] };
  assert.deepEqual(called(votes(1, "leads"), [dora, emil], { isUrgent: true }), ["emil"]);
  assert.deepEqual(called(votes(2, "leads"), [dora, emil, ...many("leads", 1)]).toSorted(), ["emil", "leads-0"]);
});

const call = {
  kind: "call",
  version: 1,
  people: [toPersonRef(ann), toPersonRef(ben)],
} as const satisfies LifecycleEvent;

test("Guarantee (approvals): A call that is repeated after a crash, or by a second replica, reaches nobody twice", () => {
  const first = ok(step(pending(), call, context())).request;
  assert.deepEqual(calledText(first), ["Asked: ann and ben."]);
  assert.equal(codeOf(step(first, call, context())), "already-so");
  const raised = ok(step(first, { ...call, severity: "P1" }, context())).request;
  assert.deepEqual(raised.called?.alerted?.userIds, ["ann", "ben"]);
  assert.equal(codeOf(step(raised, { ...call, severity: "P1" }, context())), "already-so");
  assert.equal(codeOf(step(raised, { ...call, severity: "P0" }, context())), "already-so");
});

test("Guarantee (approvals): Only the requester can remind the approvers, only once, and not against the policy", () => {
  assert.equal(codeOf(step(pending(), { ...call, by: ann }, context())), "not-yours");
  const reminded = ok(step(pending(), { ...call, by: asker }, context())).request;
  assert.equal(codeOf(step(reminded, { ...call, by: asker }, context())), "already-so");
  assert.deepEqual(remindButtons(reminded), []);
  const quiet = pending(makeRequirement(votes(1, "leads"), { ping: "none" }));
  assert.equal(codeOf(step(quiet, { ...call, by: asker }, context())), "denied-by-policy");
});

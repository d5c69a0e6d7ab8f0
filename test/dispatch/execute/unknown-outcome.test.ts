// Tests how a call without an answer is looked up, and when it may be sent again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pathOf, requestAnnotation } from "../../../src/core/kube/kube.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import { resolveUnknownOutcome } from "../../../src/dispatch/execute/unknown-outcome.ts";
import { held } from "../../approvals/fixtures.ts";
import { requestId, start } from "../../approvals/make.ts";
import {
  after,
  before,
  conflict,
  creation,
  eviction,
  forbidden,
  inRun,
  live,
  object,
  refused,
  unanswered,
  unapproved,
  unreachable,
  update,
  written,
} from "./samples.ts";
import { endLease, meanwhile, type Script, Stage, summaryOf, takeOver } from "./stage.ts";

async function lookUp(change: PreviewedChange, script: Script, first?: (at: Stage) => void) {
  const at = new Stage({ changes: [change], known: "intended", ...script });
  first?.(at);
  const task = { index: 0, change, holder: held, maySend: async () => null, mustLeave: () => at.isLeaving };
  const resolved = await resolveUnknownOutcome(at.acting, at.stored, task);
  return { at, ended: "message" in resolved ? summaryOf(resolved) : resolved.kind };
}

const unchanged = live(before);
const mayArrive = /^unknown: .*the call may still arrive late/;
const webhookAway = { kind: "turned-away", afterMs: 3_000, byOwnWebhook: true } as const;

test("a runner that was replaced neither reads nor fences", async () => {
  const { ended } = await lookUp(update, {}, takeOver);
  assert.match(ended, /^lost: Another replica/);
});

test("a call that landed as approved is found done, without a write", async () => {
  const { at, ended } = await lookUp(update, { reads: [live(after)] });
  assert.deepEqual([ended, at.steps], ["stepped", ["found-done"]]);
});

test("a call that landed with other values than the approved ones fails the request", async () => {
  const reads = [live(unapproved, { annotations: { [requestAnnotation]: requestId } })];
  const { at, ended } = await lookUp(update, { reads });
  assert.match(ended, /^failed: .*a webhook or another writer changed data\.level/);
  assert.deepEqual(at.steps, ["changed"]);
});

test("a patch of the status is not sent again if the status has changed since", async () => {
  const call = { ...update.call, path: pathOf(object, "status") };
  const change = { ...update, call, statusFields: ["abort"], before: { ...before, status: { abort: true } } };
  const { ended } = await lookUp(change, { reads: [unchanged] });
  assert.match(ended, /^unknown: .*its status has changed since/);
});

test("a call may be sent again once a fence has landed, also after a conflict", async () => {
  const { at, ended } = await lookUp(update, { reads: [unchanged, unchanged], writes: [conflict, written] });
  assert.deepEqual([ended, at.sent], ["not-done", ["fence", "fence"]]);
});

test("a fence that is forbidden is not repeated, and leaves the outcome unknown", async () => {
  const { at, ended } = await lookUp(update, { reads: [unchanged, unchanged], writes: [refused] });
  assert.match(ended, mayArrive);
  assert.deepEqual(at.sent, ["fence"]);
});

test("no fence is written to somebody else's object that has the name of a creation", async () => {
  const { ended } = await lookUp(creation, { reads: [live(unapproved), live(unapproved)] });
  assert.match(ended, mayArrive);
});

test("an eviction is not fenced, and may be sent again after the wait", async () => {
  const { ended } = await lookUp(eviction, { reads: [unchanged, unchanged] });
  assert.equal(ended, "not-done");
});

test("a call that lands during the wait is found done", async () => {
  const { at, ended } = await lookUp(creation, { reads: [null, live(after)] });
  assert.deepEqual([ended, at.steps], ["stepped", ["found-done"]]);
});

test("an object that can't be read after the wait leaves the outcome unknown", async () => {
  const { ended } = await lookUp(eviction, { reads: [unchanged, forbidden] });
  assert.match(ended, /^unknown: .*The cluster forbids it/);
});

test("a cluster that does not answer is asked five times, and then waited for", async () => {
  const four = Array.from({ length: 4 }, () => unreachable);
  assert.equal((await lookUp(update, { reads: [...four, live(after)] })).ended, "stepped");
  assert.match((await lookUp(update, { reads: [...four, unreachable] })).ended, /^held: .*does not answer/);
});

test("a cluster that forbids the read is asked once", async () => {
  const { at, ended } = await lookUp(update, { reads: [forbidden] });
  assert.match(ended, /^unknown: .*The cluster forbids it/);
  assert.equal(at.now, start);
});

for (const [what, answer] of [
  ["read again", unreachable],
  ["wait for a late call", null],
] as const)
  test(`a runner whose lease has ended holds the request, and does not ${what}`, async () => {
    const { ended } = await lookUp(creation, { reads: [meanwhile(endLease, answer)] });
    assert.match(ended, /^held: /);
  });

const jobKind = { ...object.kind, group: "batch", kind: "Job", resource: "jobs", singular: "job" };
const job: PreviewedChange = { ...creation, object: { ...creation.object, kind: jobKind } };

test("an object that is still missing after the wait is created again, and a Job only by a run", async () => {
  assert.equal((await lookUp(creation, { reads: [null, null] })).ended, "not-done");
  assert.equal((await lookUp(job, { request: inRun, reads: [null, null] })).ended, "not-done");
});

test("a read that fails after the wait is waited for", async () => {
  assert.match((await lookUp(creation, { reads: [null, unreachable] })).ended, /^held: /);
});

const withCall = (change: PreviewedChange, call: Partial<PreviewedChange["call"]>): PreviewedChange => ({
  ...change,
  call: { ...change.call, ...call },
});

for (const [what, change, request] of [
  ["a person asked for a Job", job, {}],
  ["the bot may not read it", { ...creation, isUnreadable: true }, {}],
  ["the call is no creation", withCall(update, { method: "POST" }), inRun],
  ["the call is a patch, which the server would take twice", withCall(job, { method: "PATCH" }), inRun],
  ["its owner may have removed it", withCall(creation, { body: { metadata: { ownerReferences: [{}] } } }), inRun],
  ["its TTL may have removed it", { ...job, after: { ...after, spec: { ttlSecondsAfterFinished: 5 } } }, inRun],
] as const)
  test(`the call for a missing object is not sent again if ${what}`, async () => {
    assert.match((await lookUp(change, { request, reads: [null, null] })).ended, mayArrive);
  });

for (const [what, answer] of [
  ["gets no answer", unanswered],
  ["does not reach the cluster", { kind: "refused", refusal: unreachable }],
  ["meets an overloaded server", { kind: "turned-away", afterMs: 3_000 }],
  ["does not reach the bot's own webhook", webhookAway],
] as const)
  test(`a fence that ${what} holds the request, and leaves the call in doubt`, async () => {
    const { at, ended } = await lookUp(update, { reads: [unchanged], writes: [answer] });
    assert.match(ended, /^held: /);
    assert.deepEqual([at.sent, at.steps], [["fence"], ["unknown"]]);
  });

test("an unknown outcome does not name a pod that the requester may not read", async () => {
  const { ended } = await lookUp({ ...eviction, isHidden: true }, { reads: [forbidden] });
  assert.match(ended, /^unknown: Outcome unknown for a pod that the requester may not read/);
  assert.doesNotMatch(ended, /logging|shop/);
  assert.match((await lookUp(eviction, { reads: [forbidden] })).ended, /logging/);
});

test("nothing is looked up for a request whose changes are all recorded as written", async () => {
  const { ended } = await lookUp(update, { known: "written", request: { state: "verifying" } });
  assert.match(ended, /^lost: All changes of \S+ are written already/);
});

test("a call in a cluster that is no longer configured has an unknown outcome", async () => {
  assert.match((await lookUp(update, { cluster: null })).ended, /^unknown: .*no longer configured/);
});

test("a runner whose lease has ended does not begin to read", async () => {
  assert.match((await lookUp(update, {}, endLease)).ended, /^held: It took too long/);
});

for (const [what, answer] of [
  ["write a fence", unchanged],
  ["record the call as done", live(after)],
  ["wait for a late call", null],
] as const)
  test(`a runner that is replaced during the read does not ${what}`, async () => {
    const { at, ended } = await lookUp(update, { reads: [meanwhile(takeOver, answer)] });
    assert.match(ended, /^lost: Another replica/);
    assert.deepEqual([at.steps, at.now], [["unknown"], start]);
  });

test("a fence with rejected credentials is not taken for an overloaded server", async () => {
  const { ended } = await lookUp(update, { reads: [unchanged], writes: [{ kind: "turned-away", afterMs: 0 }] });
  assert.equal(ended, "held: The cluster rejected the bot's credentials.");
});

test("a call that was sent long enough ago is not waited for", async () => {
  const at = new Stage({ changes: [creation], known: "intended", reads: [null, null] });
  const task = { index: 0, change: creation, holder: held, sentBefore: start - 60_000 };
  assert.equal((await resolveUnknownOutcome(at.acting, at.stored, task)).kind, "not-done");
  assert.equal(at.now, start);
});

test("a lease that ends during a failed read holds the request at once, with the cluster's fault as the reason", async () => {
  const { at, ended } = await lookUp(update, { reads: [meanwhile(endLease, unreachable)] });
  assert.deepEqual([ended, at.now], [`held: ${unreachable.message}`, at.leaseUntil]);
});

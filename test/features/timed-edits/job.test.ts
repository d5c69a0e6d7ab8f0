// Tests when the job of a timed edit requests its return, waits, or calls people.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { advanceTimedEdit } from "../../../src/features/timed-edits/job.ts";
import { approved, asker, both, pending } from "../../approvals/fixtures.ts";
import { makePlan, makePolicy, minute, requestId, start } from "../../approvals/make.ts";
import { forbidden, unreachable } from "../../dispatch/execute/samples.ts";
import { insert, sharedStore } from "../../dispatch/on-store.ts";
import { jobDeps, type Read, scriptedObject } from "../../dispatch/scripted-object.ts";
import { cart, checkout, commit, level, mode, timedEdit, workload } from "./make.ts";
import { done, putEdit, reported, storeEdit, withStep } from "./stored.ts";

const store = await sharedStore();
const verbs = new Map([["set-env", { name: "set-env", kind: "change", params: {}, edits: {} }]]);

interface Case {
  readonly edit?: Partial<TimedEdit>;
  readonly change?: Partial<Request>;
  readonly live?: Read;
  readonly deps?: object;
  /** Runs while the return is planned, and may refuse it. */
  readonly planning?: (edit: TimedEdit) => Promise<unknown> | Refusal;
}

/** Runs the job once. Without `edit`, the time is over just now. */
async function run({ edit: more, change, live = workload(), deps: moreDeps, planning }: Case = {}) {
  const { edit } = await storeEdit(store, more, change);
  const { clusters } = scriptedObject({ reads: [live] });
  const returns = { request: edit.id, approval: null, hasNewRisks: false, leftAlone: [] };
  const timedEdits = async () => (await planning?.(edit)) ?? { ...makePlan(`Return of ${edit.id}`), returns };
  const deps = jobDeps(store, { clusters, verbs, ...moreDeps });
  const handling = { deps, portsFor: () => ({ clusters, timedEdits }) };
  const error = await advanceTimedEdit(handling as never, { request: edit.id } as never).then(
    () => null,
    (thrown: unknown) => thrown,
  );
  return { error, before: edit, after: await store.timedEdits.get(edit.id), says: await reported(store, edit) };
}

async function assertWaits(given: Case): Promise<void> {
  const { error, before, after, says } = await run(given);
  assert.deepEqual([error, after, says], [null, before, ""]);
}

async function assertRequests(given: Case): Promise<void> {
  const { error, after } = await run(given);
  assert.ifError(error);
  const back = await store.requests.get(after?.returnedBy ?? assert.fail("no return was requested"));
  assert.equal(back?.plan.returns?.request, after?.id);
}

async function assertCalls(given: Case, why: RegExp): Promise<void> {
  const { after, says } = await run(given);
  assert.match(says, /^NOT returned yet\./);
  assert.match(after?.trouble?.says ?? "", why);
}

const executing = { state: "executing", endedAt: null } as const;
const longOver = { endsAt: start - 3 * minute };

test("the return is requested when the time is over", () => assertRequests({}));

test("an edit that was not written is given up only once its request is over", async () => {
  await assertWaits({ edit: { endsAt: null }, change: { ...executing, ...withStep("not-started") } });
  const { after, says } = await run({ edit: { endsAt: null }, change: { state: "failed", ...withStep("refused") } });
  assert.deepEqual([after, says], [null, "It was not made, so there is nothing to return."]);
});

test("once the time has begun, the value in the cluster decides on the return, and not the request's steps", () =>
  assertRequests({ edit: { isUnsure: true }, change: { state: "failed", ...withStep("refused") } }));

test("no return is requested while the change is still being written", () => assertWaits({ change: executing }));

test("a return waits only for a drill's fault that is on its own object and has not ended", async () => {
  const withFault = (object: object, outcome: object | null) => ({
    deps: { store: { ...store, temporaryChanges: { all: async () => [{ object, outcome }] } } },
  });
  await assertWaits({ ...withFault(checkout, null), live: workload({ LEVEL: "broken" }) });
  await assertRequests(withFault(cart, null));
  await assertRequests(withFault(checkout, { kind: "restored" }));
});

test("a field that somebody has changed is given up before any return is requested", async () => {
  const { after } = await run({ edit: { fields: [level, mode] }, live: workload({ LEVEL: "warn" }) });
  assert.deepEqual([after?.fields, after?.returnedBy], [[mode], undefined]);
});

test("people are called for a system that is away only after two minutes", async () => {
  const hostAway = refuse("target-unreachable", "The Git host does not answer.", "Try again in a moment.");
  for (const away of [unreachable, hostAway]) {
    await assertWaits({ planning: () => away });
    await assertCalls({ planning: () => away, edit: longOver }, /does not answer/);
  }
});

test("people are called at once if the cluster or the policy refuses the return", async () => {
  await assertCalls({ planning: () => forbidden }, /The cluster forbids it/);
  await assertCalls({ deps: { policy: () => makePolicy([]) } }, /rule/i);
});

test("an error of the job is passed on, and people are called for it only after two minutes", async () => {
  const fault = new Error("planning broke");
  const planning = () => Promise.reject(fault);
  const { error, says } = await run({ planning });
  assert.deepEqual([error, says], [fault, ""]);
  await assertCalls({ planning, edit: longOver }, /The bot has an error/);
});

test("a return is not requested in the name of somebody who has taken over the requester's account", async () => {
  const requester = { ...done.requester, human: "oidc:first" };
  const people = { person: async () => ({ ...asker, human: "oidc:second", subject: "second" }) };
  await assertCalls({ change: { requester } as never, deps: { people } }, /can't act as asker: .*somebody else/);
});

test("a return that another replica has just requested is not requested again, and calls nobody", async () => {
  const { error, before, after, says } = await run({
    planning: (edit) => putEdit(store, { ...edit, returnedBy: requestId }),
  });
  assert.deepEqual([error, after, says], [null, { ...before, returnedBy: requestId }, ""]);
});

const returnedBy = async (back: Request) => ({ returnedBy: (await insert(store, back)).id });
const unstarted: Request = { ...done, state: "failed", execution: null, requirement: null, says: "It has changed." };

test("a return that did not start is repeated once without a call", async () => {
  const { after, says } = await run({ edit: await returnedBy(unstarted) });
  assert.deepEqual([after?.returnedBy, after?.isRetried, says], [undefined, true, ""]);
  await assertCalls({ edit: { ...(await returnedBy(unstarted)), isRetried: true } }, /did not succeed/);
});

test("a return that its approvers have denied is not repeated without a call", async () => {
  const denied = await returnedBy({ ...unstarted, state: "denied", requirement: both });
  await assertCalls({ edit: denied }, /did not succeed/);
});

test("people are called for an open return only if it needs votes or is overdue", async () => {
  await assertWaits({ edit: await returnedBy(approved()) });
  await assertCalls({ edit: await returnedBy(pending()) }, / needs /);
  await assertCalls({ edit: await returnedBy({ ...approved(), createdAt: start - 15 * minute }) }, /is not done/);
});

test("the job of a pull request that can still be merged does not wake itself", async () => {
  const takes = { object: checkout, owner: "git", paths: [level.path] };
  const changes = [{ ...commit, delivery: "pullRequest", apps: [] }];
  const plan = { ...done.plan, changes, takes, timed: { questions: [], wayBack: timedEdit() } };
  const proposed = { ...done, state: "cancelled", plan, execution: { ...done.execution, commit: { parent: "c0" } } };
  const requests = { get: async (id: string) => ({ ...proposed, id }) };
  const { error, before } = await run({ edit: { endsAt: null }, deps: { store: { ...store, requests } } });
  assert.ifError(error);
  assert.ok((await store.jobs.due(start, 100)).every(({ request }) => request !== before.id));
});

test("a value that is set again after its return is not returned twice", async () => {
  const { after } = await run({ edit: await returnedBy(done) });
  assert.equal(after?.isSettled, true);
  const again = await run({ edit: { isSettled: true } });
  assert.equal(again.after?.returnedBy, undefined);
  assert.match(again.says, /^NOT returned\..*The cluster has the temporary value/);
});

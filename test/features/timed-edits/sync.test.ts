// Tests how the steps of a request begin its timed edit, and take fields from earlier ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { findWrite, syncTimedEdits } from "../../../src/features/timed-edits/sync.ts";
import { minute, start } from "../../approvals/make.ts";
import { depsOn, insert, nextId, sharedStore } from "../../dispatch/on-store.ts";
import { cart, checkout, commit, level, mode, timedEdit } from "./make.ts";
import { done, reported, storeEdit, withStep } from "./stored.ts";

const store = await sharedStore();
const sync = (request: Request) => store.transact((tx) => syncTimedEdits(depsOn(store), tx, request));
const isWoken = async (id: string) => (await store.jobs.due(start, 100)).some(({ request }) => request === id);

const takes = { object: checkout, owner: "cluster", paths: [level.path] } as const;
const timedPlan = { ...done.plan, takes, timed: { questions: [], wayBack: { ...timedEdit(), risks: [] } } };
const executing = { state: "executing", endedAt: null } as const;

test("a write counts as made if it was changed or found done, or if its commit has landed", () => {
  for (const state of ["written", "changed", "found-done"] as const)
    assert.equal(findWrite({ ...done, ...withStep(state) }), "made");
  const execution = { commit: { sentAt: start, landed: { id: "c1", at: start } } };
  assert.equal(findWrite({ plan: { changes: [commit] }, execution } as never), "made");
});

test("the claim stores the record and its job, and the time does not begin yet", async () => {
  const { id } = await insert(store, done);
  await sync({ ...done, ...executing, ...withStep("not-started"), id, plan: timedPlan });
  assert.deepEqual([(await store.timedEdits.get(id))?.endsAt, await isWoken(id)], [null, true]);
});

test("a record that is gone is not stored again by a later step of its request", async () => {
  for (const more of [{ ...executing, timedEnd: "A later request has set it for good." }, {}]) {
    const { id } = await insert(store, done);
    await sync({ ...done, ...more, id, plan: timedPlan });
    assert.equal(await store.timedEdits.get(id), null);
  }
});

async function afterStep(request: Partial<Request>, endsAt: number | null = null) {
  const { change } = await storeEdit(store, { endsAt });
  await sync({ ...change, ...request, plan: timedPlan });
  return { endsAt: (await store.timedEdits.get(change.id))?.endsAt, isWoken: await isWoken(change.id) };
}

test("the time begins when the write is made, or when the request ends without knowing", async () => {
  const begun = { endsAt: start + 60 * minute, isWoken: true };
  assert.deepEqual(await afterStep({ ...executing, ...withStep("written") }), begun);
  assert.deepEqual(await afterStep({ state: "unconfirmed", ...withStep("unknown") }), begun);
});

test("a write that is on its way neither begins the time nor wakes the job", async () => {
  assert.deepEqual(await afterStep({ ...executing, ...withStep("intended") }), { endsAt: null, isWoken: false });
});

test("a refused write does not begin the time, and wakes the job to end the record", async () => {
  assert.deepEqual(await afterStep({ state: "failed", ...withStep("refused") }), { endsAt: null, isWoken: true });
});

test("a later step does not move an end that is set", async () => {
  assert.equal((await afterStep({}, start + minute)).endsAt, start + minute);
});

test("a return wakes the job of its edit when it is over, and not before", async () => {
  const returns = { request: nextId(), approval: null, hasNewRisks: false, leftAlone: [] };
  const back = { ...done, plan: { ...done.plan, returns } };
  await sync({ ...back, ...executing });
  assert.equal(await isWoken(returns.request), false);
  await sync(back);
  assert.equal(await isWoken(returns.request), true);
});

/** A lasting change sets LEVEL of checkout in the cluster. */
async function afterLastingChange(more: Partial<TimedEdit>, request: Partial<Request> = {}) {
  const { edit } = await storeEdit(store, more);
  await sync(await insert(store, { ...done, ...request, plan: { ...done.plan, takes } }));
  return { before: edit, after: await store.timedEdits.get(edit.id), says: await reported(store, edit) };
}

test("a lasting change takes only its own field from an earlier edit", async () => {
  const { after, says } = await afterLastingChange({ fields: [level, mode] });
  assert.deepEqual(after?.fields, [mode]);
  assert.match(says, /has set LEVEL of app for good/);
});

const untouched: readonly (readonly [string, Partial<TimedEdit>, Partial<Request>?])[] = [
  ["that was refused takes nothing from an earlier edit", {}, { state: "failed", ...withStep("refused") }],
  ["takes nothing from an edit that started after it", { claimedAt: start + 1 }],
  ["in the cluster takes nothing from an edit in Git", { owner: "git" }],
  ["takes nothing from an edit of another object", { object: cart }],
  ["takes nothing from an edit of another field", { fields: [mode] }],
];

for (const [rule, edit, request] of untouched)
  test(`a change ${rule}`, async () => {
    const { before, after, says } = await afterLastingChange(edit, request);
    assert.deepEqual([after, says], [before, ""]);
  });

// Tests that a step updates the approvers' direct messages itself, and that their job stays until it has done so.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { updateDigests, updateDigestsNow } from "../../../src/dispatch/request/digest.ts";
import { refreshesDigests } from "../../../src/dispatch/request/run-transition.ts";
import { transition } from "../../../src/dispatch/request/transition.ts";
import { ann, asker, ballot, ben, pending } from "../../approvals/fixtures.ts";
import { minute, start } from "../../approvals/make.ts";
import { current, depsOn, directoryDown, insert, peopleWithout, sharedStore } from "../on-store.ts";

const store = await sharedStore();
const deps = depsOn(store);
const dying = { ...deps, messages: { ...deps.messages, refreshCard: async () => undefined } };

async function listedForAnnAndBen(): Promise<Request> {
  const request = await insert(store, { ...pending(), asked: { rung: 1, userIds: ["ann", "ben"] } });
  await updateDigestsNow(deps, request);
  assert.deepEqual(await listedFor(request), ["ann", "ben"]);
  return request;
}

const listedFor = async ({ id }: Request) =>
  (await store.digests.loud()).flatMap(({ userId, requests }) => (requests.includes(id) ? userId : [])).toSorted();

const digestJobs = async ({ id }: Request) =>
  (await store.jobs.due(start + minute, 100)).filter(({ kind, request }) => kind === "digest" && request === id);

const dueInMs = async (request: Request) => (await digestJobs(request)).map(({ dueAt }) => dueAt - start);

/** A vote is answered before its refresh has ended, so this waits for both. */
async function annApproves(on: Deps, request: Request): Promise<void> {
  const refreshCard = mock.fn(on.messages.refreshCard);
  const watched = { ...on, messages: { ...on.messages, refreshCard } };
  await transition(watched, request.id, ballot(request, ann), { byUserId: "ann" });
  await Promise.all(refreshCard.mock.calls.map(({ result }) => result));
  assert.equal((await current(store, request)).votes.length, 1);
}

test("a vote takes the request out of its voter's direct message, and leaves no job", async () => {
  const request = await listedForAnnAndBen();
  await annApproves(deps, request);
  assert.deepEqual([await listedFor(request), await dueInMs(request)], [["ben"], []]);
});

test("if the process dies after the vote, the job updates the direct messages ten seconds later", async () => {
  const request = await listedForAnnAndBen();
  await annApproves(dying, request);
  assert.deepEqual([await listedFor(request), await dueInMs(request)], [["ann", "ben"], [10_000]]);
  for (const job of await digestJobs(request)) await updateDigests(deps, job);
  assert.deepEqual(await listedFor(request), ["ben"]);
});

test("while the directory is down, the job is due at once", async () => {
  const request = await listedForAnnAndBen();
  await annApproves(depsOn(store, { people: { ...peopleWithout(), members: async () => directoryDown } }), request);
  assert.deepEqual([await listedFor(request), await dueInMs(request)], [["ann", "ben"], [0]]);
});

test("only the card of a waiting request that somebody was asked to approve updates direct messages", () => {
  const refreshes = (state: Request["state"], userIds: readonly string[]) =>
    refreshesDigests({ ...pending(), state, asked: { rung: 1, userIds } });
  assert.ok(refreshes("pending", ["ann"]) && refreshes("approved", ["ann"]));
  assert.deepEqual([refreshes("pending", []), refreshes("done", ["ann"])], [false, false]);
});

test("when the request ends, the job is due at once", async () => {
  const request = await listedForAnnAndBen();
  await transition(dying, request.id, { kind: "cancel", by: asker, reason: null });
  assert.deepEqual(await dueInMs(request), [0]);
});

test("a late update shows no older state, and deletes no job of a later step", async () => {
  const request = await listedForAnnAndBen();
  await annApproves(deps, request);
  const afterAnn = await current(store, request);
  await transition(dying, request.id, ballot(request, ben), { byUserId: "ben" });
  const [ofApproval] = await digestJobs(request);
  assert.ok(ofApproval !== undefined);
  await updateDigests(deps, ofApproval);
  await updateDigestsNow(deps, afterAnn);
  assert.deepEqual(await listedFor(request), []);
  assert.ok((await digestJobs(request)).some(({ id }) => id === ofApproval.id));
});

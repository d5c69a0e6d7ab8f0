// Tests the steps that are not stored: on a request that is gone or changed, and on votes that can't be counted now.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestId } from "../../../src/core/ids.ts";
import type { Tx } from "../../../src/core/ports/store.ts";
import { transition } from "../../../src/dispatch/request/transition.ts";
import { ann, approved, ballot, ben, claim, pending } from "../../approvals/fixtures.ts";
import { codeOf, start } from "../../approvals/make.ts";
import { auditCodes, current, depsOn, directoryDown, insert, nextId, peopleWithout, sharedStore } from "../on-store.ts";

const store = await sharedStore();
const deps = depsOn(store);

/** For an event that counts votes, and for one that does not. */
const refusalsOn = async (id: RequestId) => [
  codeOf(await transition(deps, id, { kind: "withdraw", by: ann })),
  codeOf(await transition(deps, id, { kind: "tick" })),
];

test("an event on a request that never existed is refused", async () => {
  assert.deepEqual(await refusalsOn(nextId()), ["no-such-request", "no-such-request"]);
});

test("an event on a pruned request is told that it was pruned", async () => {
  const { id } = await insert(store, { ...pending(), state: "done", endedAt: start });
  const left = { id, verb: "rollback", createdAt: start, endedAt: start, prunedAt: start, record: 4, archive: null };
  await store.transact((tx) => tx.requests.prune({ ...left, state: "done" }));
  assert.deepEqual(await refusalsOn(id), ["request-pruned", "request-pruned"]);
});

test("no approval is voided while its voter can't be looked up", async () => {
  const request = await insert(store, approved());
  const without = depsOn(store, { people: peopleWithout("ben") });
  assert.equal(await transition(without, request.id, claim(request)), directoryDown);
  assert.deepEqual(await current(store, request), request);
});

test("a vote that arrived after the voters were looked up is counted too", async () => {
  const known = await insert(store, pending());
  await transition(deps, known.id, ballot(known, ann), { byUserId: "ann" });
  await transition(deps, known.id, ballot(known, ben), { byUserId: "ben", known });
  assert.equal((await current(store, known)).state, "approved");
});

test("a request that changes within the transaction of a step is a fault, and nothing is stored", async () => {
  const request = await insert(store, approved());
  const also = async (tx: Tx) => {
    await tx.requests.replace({ ...request, revision: request.revision + 1 }, request.revision);
    return null;
  };
  await assert.rejects(transition(deps, request.id, claim(request), { also }), /changed within its own transaction/);
  assert.deepEqual([await current(store, request), await auditCodes(store, request)], [request, []]);
});

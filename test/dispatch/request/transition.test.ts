// Tests the steps that are not stored, such as on a request that is gone or changed, and what a stored step leaves alone.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import type { LifecycleEvent } from "../../../src/approvals/lifecycle/events.ts";
import type { RequestId } from "../../../src/core/ids.ts";
import type { Store, Tx } from "../../../src/core/ports/store.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { lockKeys } from "../../../src/dispatch/plan/lock-keys.ts";
import { writeEffects } from "../../../src/dispatch/request/store-step.ts";
import { transition } from "../../../src/dispatch/request/transition.ts";
import { ann, approved, asker, ballot, ben, claim, pending } from "../../approvals/fixtures.ts";
import { codeOf, minute, start } from "../../approvals/make.ts";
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

test("a vote is answered even if its card can't be refreshed afterwards", async () => {
  const request = await insert(store, pending());
  const transact = mock.fn<Store["transact"]>(() => Promise.reject(new Error("The store is away.")));
  transact.mock.mockImplementationOnce((work, about) => store.transact(work, about));
  const failing = new Proxy(store, { get: (real, key) => (key === "transact" ? transact : Reflect.get(real, key)) });
  const voted = await transition(depsOn(failing), request.id, ballot(request, ann), { byUserId: "ann" });
  assert.equal(codeOf(voted), "not refused");
});

test("a request keeps its locks and its expiry until it is over", async () => {
  const keptAfter = async (event: LifecycleEvent) => {
    const { id, plan } = await insert(store, approved());
    await store.transact(async (tx) => {
      await tx.locks.take(lockKeys(plan), id);
      await tx.jobs.put({ id: `expire:${id}:1`, kind: "expire", request: id, dueAt: start + minute });
    });
    await transition(deps, id, event);
    const expiry = (await store.jobs.due(start + minute, 100)).some((job) => job.id === `expire:${id}:1`);
    const other = nextId();
    const holder = await store.transact((tx) => tx.locks.take(lockKeys(plan), other));
    await store.transact((tx) => tx.locks.free(holder ?? other));
    return { expiry, locks: holder === id };
  };
  assert.deepEqual(await keptAfter(claim(approved())), { expiry: true, locks: true });
  assert.deepEqual(await keptAfter({ kind: "cancel", by: asker, reason: null }), { expiry: false, locks: false });
});

test("a card is marked as replaced only if a new version follows it", async (t) => {
  const cardsAfterReplanning = async (sample: Request) => {
    const { id, plan, nonce, policyDigest, requirement } = await insert(store, sample);
    const keys: string[] = [];
    const also = async (tx: Tx) => {
      t.mock.method(tx.outbox, "put", async ({ key }: { key: string }) => void keys.push(key));
      return null;
    };
    const event = { plan: { ...plan, digest: "another" }, nonce, policyDigest, requirement, rules: [], changed: [] };
    await transition(deps, id, { kind: "replanned", ...event } as never, { also });
    t.mock.restoreAll();
    return keys.filter((key) => key === `card:${id}`).length;
  };
  assert.equal(await cardsAfterReplanning(approved()), 1);
  // This one is cancelled, and its only card says so.
  assert.equal(await cardsAfterReplanning({ ...approved(), requirement: null, votes: [] }), 1);
});

test("the announcement of an ended request is edited only together with its card", async (t) => {
  const ended = { state: "cancelled", endedAt: start, askedIn: { channelId: "C1", ts: "1.1" } } as const;
  const request = await insert(store, { ...pending(), ...ended });
  const sent = { key: `announce:${request.id}`, channelId: "C1", ts: "1.2", sentAt: start };
  await store.outbox.markSent([], sent, { living: false, isNew: false });
  const isEditedBy = (kind: "card" | "free-locks") =>
    store.transact(async (tx) => {
      const put = t.mock.method(tx.outbox, "put");
      await writeEffects(deps, tx, request, [{ kind }]);
      put.mock.restore();
      return put.mock.calls.some(({ arguments: [outgoing] }) => outgoing.key === sent.key);
    });
  assert.equal(await isEditedBy("free-locks"), false);
  assert.equal(await isEditedBy("card"), true);
});

// Tests a runner that loses its claim: it leaves the winner's locks in place and stops its watch.

import assert from "node:assert/strict";
import { test } from "node:test";
import { features } from "../../src/app/features.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { freeUnlessClaimed } from "../../src/dispatch/execute/execute.ts";
import { startVerification } from "../../src/dispatch/execute/verify.ts";
import type { ExecutionContext, Watchers } from "../../src/dispatch/handling.ts";
import { messages } from "../../src/dispatch/messages.ts";
import { lockKeys } from "../../src/dispatch/plan/lock-keys.ts";
import { transition } from "../../src/dispatch/request/transition.ts";
import { approved, executing, held, verifying } from "../approvals/fixtures.ts";
import { start } from "../approvals/make.ts";
import { manualClock, requestId, silent, temporaryStore } from "../store/samples.ts";

test("who lost a claim frees no locks: they are those of the request that the winner carries out", async (t) => {
  const store = await temporaryStore(t);
  const request = executing();
  const keys = lockKeys(request.plan);
  assert.ok(keys.length > 0);
  await store.transact(async (tx) => {
    await tx.requests.insert(request);
    await tx.locks.take(keys, request.id);
  });
  const other = requestId("other");
  const holder = () => store.transact((tx) => tx.locks.take(keys, other));
  await freeUnlessClaimed({ store }, request.id);
  assert.equal(await holder(), request.id);
});

test("who gives an approved request up for now frees its locks, so that others need not wait", async (t) => {
  const store = await temporaryStore(t);
  const request = approved();
  await store.transact(async (tx) => {
    await tx.requests.insert(request);
    await tx.locks.take(lockKeys(request.plan), request.id);
  });
  await freeUnlessClaimed({ store }, request.id);
  assert.equal(await store.transact((tx) => tx.locks.take(lockKeys(request.plan), requestId("other"))), null);
});

test("a watch ends at its next heartbeat when another replica superseded its request", async (t) => {
  const clock = manualClock(start);
  const store = await temporaryStore(t, { clock });
  const request = { ...verifying(), plan: { ...verifying().plan, goals: [goal] } };
  await store.transact((tx) => tx.requests.insert(request));
  const channels = { approvals: "C2", audit: "C3" };
  const deps = {
    store,
    clock,
    log: silent,
    channels,
    messages,
    nudge: () => undefined,
    verbs: new Map(),
    features,
  } as unknown as Deps;
  const watchers: Watchers = new Map();
  const followed = Promise.withResolvers<void>();
  const follow = (_: unknown, signal: AbortSignal) =>
    new Promise((resolve) => {
      followed.resolve();
      signal.addEventListener("abort", () => resolve({ kind: "aborted", message: "stopped" }), { once: true });
    });
  const clusters = { get: () => ({ follow }) };
  startVerification({ deps, watchers, clusters } as unknown as ExecutionContext, request, held);
  await followed.promise;
  const watched = watchers.get(request.id) ?? assert.fail("not watched");
  const superseded = await transition(deps, request.id, {
    kind: "supersede",
    verb: "rollback",
    request: requestId("late"),
  });
  assert.ok("state" in superseded && superseded.state === "superseded");
  let isOver = false;
  const over = watched.ended.then(() => {
    isOver = true;
  });
  while (!isOver) {
    clock.set(clock.now() + 10_000);
    await Promise.race([over, new Promise((resolve) => setTimeout(resolve, 5))]);
    assert.ok(clock.now() < start + request.plan.verifyWithinMs, "it ends long before the watch would");
  }
  assert.equal(watchers.size, 0);
  assert.equal((await store.requests.get(request.id))?.state, "superseded");
});

const goal = { kind: "gone", object: { cluster: "production" } } as never;

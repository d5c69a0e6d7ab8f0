// The store's contract for a large running request, whose steps are stored one by one.
import assert from "node:assert/strict";
import type { RequestId } from "../../src/core/ids.ts";
import type { Store, Tx } from "../../src/core/ports/store.ts";
import type { Request, StepRecord } from "../../src/core/records/request.ts";
import { sampleRequest } from "../store/samples.ts";

type Rule = (text: string, check: (store: Store) => Promise<void>) => void;

export const { id: largeId } = sampleRequest();

/** Stores a request of many changes, and claims it. */
export async function startLarge(store: Store, changes = 30): Promise<Request> {
  const small = sampleRequest({ state: "approved" });
  const plan = { ...small.plan, changes: Array.from({ length: changes }, () => small.plan.changes).flat() };
  await store.transact((tx) => tx.requests.insert({ ...small, plan }));
  const execution = { runner: "a", fence: 1, leaseUntil: 0, startedAt: 0, steps: [] };
  return store.transact((tx) => revise(tx, () => ({ state: "executing", execution })));
}

export async function revise(tx: Tx, change: (before: Request) => Partial<Request>): Promise<Request> {
  const before = await tx.requests.get(largeId);
  assert.ok(before !== null);
  const next = { ...before, ...change(before), revision: before.revision + 1 };
  assert.equal(await tx.requests.replace(next, before.revision), true);
  return next;
}

/** `null` takes the step away. */
export function recordStep(tx: Tx, index: number, state: StepRecord["state"] | null): Promise<Request> {
  const says = `${index} is ${state}`;
  const added =
    state === null ? [] : [{ index, object: `${index}`, state, says, resourceVersion: null, auditId: null }];
  return revise(tx, ({ execution }) => {
    assert.ok(execution !== null);
    const steps = [...execution.steps.filter((step) => step.index !== index), ...added];
    steps.sort((a, b) => a.index - b.index);
    return { says, execution: { ...execution, steps, leaseUntil: execution.leaseUntil + 1 } };
  });
}

export async function assertStored(store: Store, expected: Request): Promise<void> {
  assert.deepEqual(await store.requests.get(largeId), expected);
  assert.deepEqual(await store.requests.list({ states: [expected.state], limit: 5 }), [expected]);
  assert.deepEqual(await store.transact((tx) => tx.requests.get(largeId)), expected);
}

export function requestStepRules(rule: Rule): void {
  rule("every reader gets each step of a large request, in any order and across other changes", async (store) => {
    await assertStored(store, await startLarge(store));
    const changes: readonly ((tx: Tx) => Promise<Request>)[] = [
      (tx) => recordStep(tx, 2, "intended"),
      (tx) => recordStep(tx, 0, "intended"),
      (tx) => recordStep(tx, 2, "written"),
      (tx) => revise(tx, () => ({ card: { channelId: "C2", ts: "2.2" } })),
      (tx) => recordStep(tx, 0, null),
      (tx) => recordStep(tx, 1, "intended").then(() => recordStep(tx, 1, "refused")),
      (tx) => recordStep(tx, 3, "written").then(() => revise(tx, () => ({ state: "verifying" }))),
    ];
    for (const change of changes) await assertStored(store, await store.transact(change));

    const ended = await store.transact((tx) => revise(tx, () => ({ state: "failed" })));
    assert.deepEqual((await store.requests.get(largeId))?.execution, ended.execution);
  });

  rule("a list has a request whose row is read apart, in its place among the others", async (store) => {
    const all = [0, 300_000, 0].map((length, at) =>
      sampleRequest({ id: `r-000000${at}` as RequestId, createdAt: 10 - at, reason: "x".repeat(length) }),
    );
    for (const request of all) await store.transact((tx) => tx.requests.insert(request));

    const lists = [store.requests.list({ limit: 5 }), store.requests.list({ limit: 5 })];
    assert.deepEqual(await Promise.all(lists), [all, all]);
    assert.deepEqual(await store.transact((tx) => tx.requests.list({ limit: 5 })), all);
    assert.deepEqual(await store.requests.unplaced({ after: null, limit: 5 }), all.toReversed());
  });

  rule("steps that are recorded together all stay, and one that is rolled back does not", async (store) => {
    await startLarge(store);
    const works = [0, 1, 2, 3, 4].map((index) =>
      store.transact(async (tx) => {
        await recordStep(tx, index, "intended");
        if (index === 1 || index === 4) throw new Error("its audit record failed");
      }),
    );
    await Promise.allSettled(works);

    for (const found of [await store.requests.get(largeId), await store.transact((tx) => tx.requests.get(largeId))])
      assert.deepEqual(
        found?.execution?.steps.map(({ index }) => index),
        [0, 2, 3],
      );
  });

  rule("a large request is not replaced from a revision before its last step", async (store) => {
    const claimed = await startLarge(store);
    const stale = { ...claimed, says: "stale", revision: claimed.revision + 1 };
    const stepped = await store.transact(async (tx) => {
      const next = await recordStep(tx, 0, "intended");
      assert.equal(await tx.requests.replace(stale, claimed.revision), false);
      return next;
    });

    assert.equal(await store.transact((tx) => tx.requests.replace(stale, claimed.revision)), false);
    await assertStored(store, stepped);
  });
}

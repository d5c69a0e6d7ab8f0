// Tests that the stored Merkle tree is trusted at start-up only under a checkpoint, and is rechecked later.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { buildRecord } from "../../src/audit/chain.ts";
import { canonicalJson } from "../../src/core/json/digest.ts";
import type { Json } from "../../src/core/json/json.ts";
import { type Store, StoreUnavailable } from "../../src/core/ports/store.ts";
import { sampleEvent, temporaryStore } from "../store/samples.ts";
import { detailsFor, pruned, prunedLineAt } from "./pruned-logs.ts";
import { type PruningFixture, type PruningProcess, pruningFixture } from "./pruning-fixture.ts";

/** In one transaction. */
const grow = (store: Store, count: number) =>
  store.transact(async (tx) => {
    for (let index = 0; index < count; index += 1) await tx.audit.append(sampleEvent());
  });

/** Puts another record in the place of number 99, whole in itself; the one after it has lawfully lost its words, and its link. */
async function forge({ store, signer, lines }: PruningProcess): Promise<void> {
  const all = await lines();
  await store.transact((tx) => tx.audit.append(pruned(detailsFor(all, [[100, 100]], signer))));
  const [before, record] = await store.audit.list({ afterSeq: 97, limit: 2 });
  const forged = buildRecord(
    { ...sampleEvent(), channel: "C666" },
    { size: 99, hash: before?.hash ?? "" },
    record?.at ?? 0,
  );
  const line = canonicalJson(forged as unknown as Json);
  await store.transact((tx) =>
    tx.audit.prune([
      { seq: 99, line },
      { seq: 100, line: prunedLineAt(all, 100) },
    ]),
  );
}

const checkpointOf = (place: PruningFixture, size: number): string =>
  join(place.outside, "000000000000", `${String(size).padStart(12, "0")}.checkpoint`);

test("a forged record is not signed when what was kept reaches further than the newest checkpoint outside", async (t) => {
  const place = pruningFixture(t);
  const first = await place.start();
  await grow(first.store, 4_201);
  await first.checkpointer.check();
  await grow(first.store, 4_499);
  await forge(first);
  // This process read the log before it was forged, and keeps the roots of then.
  await first.checkpointer.check();
  await first.stop();
  rmSync(checkpointOf(place, 8_701));
  const second = await place.start();
  assert.match(second.checkpointer.refusal()?.message ?? "", /the first 4201 entries of the audit log differ/);
});

/** A start on a kept tree whose first block was forged since, on a store that fails as it is told. */
async function onForged(t: TestContext, failing: (store: Store) => Store) {
  const place = pruningFixture(t);
  const first = await place.start();
  await grow(first.store, 4_201);
  await first.checkpointer.check();
  await forge(first);
  await first.stop();
  const store = failing(await temporaryStore(t, { directory: place.data, clock: place.clock }));
  const { checkpointer } = await place.start({ store });
  await checkpointer.start();
  t.after(() => checkpointer.close());
  const passes = async (): Promise<void> => {
    t.signal.throwIfAborted();
    place.clock.set(place.clock.now() + 1_000);
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { checkpointer, passes };
}

const isForged = /the first 42\d\d entries of the audit log differ/;
const timeout = 30_000;

test("a store that fails in between ends no search for altered old records", { timeout }, async (t) => {
  let failures = 0;
  const { checkpointer, passes } = await onForged(t, (store) => {
    const lines: Store["audit"]["lines"] = (of) => {
      if (of.afterSeq > 1_000 || failures === 3) return store.audit.lines(of);
      failures += 1;
      return Promise.reject(new StoreUnavailable("the disk stood still"));
    };
    return { ...store, audit: { ...store.audit, lines } };
  });
  assert.equal(checkpointer.refusal(), null, "the start read what is newer");
  while (checkpointer.refusal() === null) await passes();
  while (checkpointer.refusal()?.message.includes("still being verified") === true) await passes();
  assert.match(checkpointer.refusal()?.message ?? "", isForged);
  assert.equal(failures, 3);
});

test("a first look at the log that fails puts the search off", { timeout }, async (t) => {
  let isAway = true;
  const { checkpointer, passes } = await onForged(t, (store) => {
    const get: Store["settings"]["get"] = (name) =>
      isAway ? Promise.reject(new StoreUnavailable("the disk stood still")) : store.settings.get(name);
    return { ...store, settings: { get } };
  });
  assert.match(checkpointer.refusal()?.message ?? "", /still being verified/);
  isAway = false;
  while (!isForged.test(checkpointer.refusal()?.message ?? "")) await passes();
});

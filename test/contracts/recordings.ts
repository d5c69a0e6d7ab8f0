// The store's contract for shells and their recordings.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import type { Store } from "../../src/core/ports/store.ts";
import { type ManualClock, requestId } from "../store/samples.ts";
import { sampleShell } from "../store/shell-samples.ts";

type Rule = (text: string, check: (store: Store, clock: ManualClock) => Promise<void>) => void;

const append = (store: Store, shell: string, position: number, bytes: Uint8Array = Buffer.from("x")) =>
  store.transact((tx) => tx.recordings.append([{ shell, position, bytes }]));

export function recordingRules(rule: Rule): void {
  rule("shells are listed by state, holder and grant, the newest first, and replaced by their id", async (store) => {
    const first = sampleShell({ id: "sh-1", state: "waiting", createdAt: 1 });
    const second = sampleShell({ id: "sh-2", grant: requestId("2"), createdAt: 2 });
    const third = sampleShell({ id: "sh-3", holder: { ...first.holder, userId: "U3" }, createdAt: 3 });
    await store.transact(async (tx) => {
      for (const shell of [first, second, third, { ...first, state: "open" } as const]) await tx.shells.put(shell);
    });

    const ids = async (filter: object) =>
      (await store.shells.list({ states: ["open"], limit: 9, ...filter })).map(({ id }) => id);
    assert.deepEqual(await ids({}), ["sh-3", "sh-2", "sh-1"]);
    assert.deepEqual(await ids({ limit: 1 }), ["sh-3"]);
    assert.deepEqual(await ids({ holder: "U3" }), ["sh-3"]);
    assert.deepEqual(await ids({ grant: second.grant }), ["sh-2"]);
    assert.deepEqual([await ids({ states: ["waiting"] }), await ids({ states: [] })], [[], []]);

    await store.transact((tx) => tx.shells.remove("sh-1"));
    assert.deepEqual([await store.shells.get("sh-1"), await store.shells.get("sh-2")], [null, second]);
  });

  rule("a recording takes any bytes, but only at its next position and while it is open", async (store, clock) => {
    const bytes = randomBytes(300_000);
    assert.deepEqual(await append(store, "sh-1", 1), ["sh-1"]);
    assert.deepEqual(await append(store, "sh-1", 0, bytes), []);
    assert.deepEqual(await append(store, "sh-1", 0), ["sh-1"]);
    assert.deepEqual(await store.recordings.chunk("sh-1", 0), bytes);
    assert.equal(await store.recordings.chunk("sh-1", 1), null);

    clock.set(clock.now() + 5);
    await store.transact(async (tx) => {
      await tx.recordings.setState("sh-1", "closed");
      await tx.recordings.setState("sh-2", "closed");
    });
    const batch = [
      { shell: "sh-1", position: 1, bytes },
      { shell: "sh-2", position: 0, bytes },
      { shell: "sh-3", position: 0, bytes },
    ];
    assert.deepEqual(await store.transact((tx) => tx.recordings.append(batch)), ["sh-1", "sh-2"]);

    const closed = { id: "sh-1", state: "closed", chunks: 1, storedBytes: 300_028, writtenAt: clock.now() };
    assert.deepEqual(await store.recordings.get("sh-1"), closed);
    assert.equal(await store.recordings.storedBytes(), 600_056);
    assert.equal(await store.recordings.hasDiskRoom(), true);
  });

  rule("recordings are found by age, and deleted in parts", async (store, clock) => {
    for (let position = 0; position < 5; position += 1) await append(store, "sh-1", position, randomBytes(1_000));
    await append(store, "sh-2", 0);
    const olderThan = async (writtenBefore: number) =>
      (await store.recordings.list({ state: "open", writtenBefore, limit: 9 })).length;
    assert.deepEqual([await olderThan(clock.now()), await olderThan(clock.now() + 1)], [0, 2]);

    const deleteSome = () => store.transact((tx) => tx.recordings.deleteChunks("sh-1", 3_000));
    assert.equal(await deleteSome(), true);
    assert.equal(await store.recordings.chunk("sh-1", 2), null);
    assert.notEqual(await store.recordings.chunk("sh-1", 3), null);

    assert.deepEqual([await deleteSome(), await deleteSome()], [true, false]);
    assert.deepEqual([await store.recordings.get("sh-1"), await store.recordings.chunk("sh-1", 4)], [null, null]);
    assert.deepEqual(await store.recordings.chunk("sh-2", 0), Buffer.from("x"));
  });
}

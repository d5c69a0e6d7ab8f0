// The store's contract for transactions that share a commit and the rows that they have read.
import assert from "node:assert/strict";
import type { Store, Tx } from "../../src/core/ports/store.ts";
import { requestId, sampleEvent, sampleMessage, sampleRequest } from "../store/samples.ts";

type Rule = (text: string, check: (store: Store) => Promise<void>) => void;

async function revise(tx: Tx, says: string): Promise<void> {
  const before = await tx.requests.get(sampleRequest().id);
  assert.ok(before !== null);
  const next = { ...before, says: `${before.says}${says}`, revision: before.revision + 1 };
  assert.equal(await tx.requests.replace(next, before.revision), true);
  await tx.settings.set("halted", says);
  await tx.audit.append(sampleEvent());
}

export function cachedRowRules(rule: Rule): void {
  rule("work that fails among others takes back its own writes, and none of theirs", async (store) => {
    const { id } = sampleRequest();
    await store.transact((tx) => tx.requests.insert({ ...sampleRequest(), says: "" }));
    const works = "a B c d E F g".split(" ").map((name, index) =>
      store.transact(
        async (tx) => {
          await revise(tx, name);
          // Some send their writes before they end.
          if (index !== 2 && index !== 5) assert.equal(await tx.seen.mark(name, 2 ** 50), true);
          if (name === name.toUpperCase()) throw new Error(name);
        },
        { request: id },
      ),
    );
    const failed = (await Promise.allSettled(works)).flatMap((one) =>
      one.status === "rejected" ? one.reason.message : [],
    );
    assert.deepEqual(failed, ["B", "E", "F"]);
    assert.equal((await store.requests.get(id))?.says, "acdg");
    assert.equal((await store.audit.head())?.seq, 3);
    const marks = await store.transact((tx) =>
      Promise.all(["a", "B", "d", "E"].map((key) => tx.seen.mark(key, 2 ** 50))),
    );
    assert.deepEqual(marks, [false, true, false, true]);
  });

  rule("a statement that the database refuses fails only the work that asked", async (store) => {
    await store.transact((tx) => tx.requests.insert({ ...sampleRequest(), says: "" }));
    const settled = await Promise.allSettled([
      store.transact((tx) => revise(tx, "a")),
      store.transact((tx) => tx.seen.mark("b", 2 ** 50).then(() => revise(tx, "b"))),
      store.transact((tx) => tx.requests.insert(sampleRequest())),
      store.transact((tx) => revise(tx, "c")),
    ]);
    assert.deepEqual(
      settled.map(({ status }) => status),
      ["fulfilled", "fulfilled", "rejected", "fulfilled"],
    );
    assert.equal((await store.requests.get(sampleRequest().id))?.says, "abc");
  });

  rule("what a transaction reads of another one is durable before it returns", async (store) => {
    await store.transact((tx) => tx.settings.get("halted"));
    const setting = store.transact((tx) => tx.settings.set("halted", "yes"));
    let isDurable = false;
    void setting.then(() => {
      isDurable = true;
    });
    assert.equal(await store.transact((tx) => tx.settings.get("halted")), "yes");
    await new Promise((resolve) => process.nextTick(resolve));
    assert.equal(isDurable, true);
  });

  rule("a halt that is read along with a request is the newest one", async (store) => {
    const { id } = sampleRequest();
    await store.transact((tx) => tx.requests.insert(sampleRequest()));
    const haltAfterRequest = async (tx: Tx) => {
      await tx.requests.get(id);
      return tx.settings.get("halted");
    };
    assert.equal(await store.transact(haltAfterRequest), null);
    await store.transact((tx) => tx.settings.set("halted", "earlier"));
    assert.equal(await store.transact(haltAfterRequest), "earlier");
    assert.equal(
      await store.transact((tx) => tx.settings.set("halted", "own").then(() => haltAfterRequest(tx))),
      "own",
    );
  });

  rule("a delivery that is looked up along with a request counts once, and not if its work fails", async (store) => {
    const [first, second] = [sampleRequest(), { ...sampleRequest(), id: requestId("2") }];
    await store.transact((tx) => Promise.all([tx.requests.insert(first), tx.requests.insert(second)]));
    const deliver = (deliveryKey: string, { id } = first, fails = false): Promise<boolean | "failed"> => {
      const work = async (tx: Tx): Promise<boolean> => {
        await tx.requests.get(id);
        const isFirst = await tx.seen.mark(deliveryKey, 2 ** 50);
        if (fails) throw new Error("failed");
        return isFirst;
      };
      return store.transact(work, { request: id, deliveryKey }).catch(() => "failed");
    };

    const together = [deliver("a"), deliver("b", second, true), deliver("a", second), deliver("b"), deliver("b")];
    assert.deepEqual(await Promise.all(together), [true, "failed", false, true, false]);
    assert.deepEqual(await Promise.all([deliver("c"), deliver("b", second), deliver("c")]), [true, false, false]);
    assert.equal(await deliver("a"), false);
  });

  rule("writes of one transaction to the same rows take effect in their order", async (store) => {
    const request = requestId("1");
    const job = { id: `digest:${request}:1`, kind: "digest", request, dueAt: 5 } as const;
    await store.transact(async (tx) => {
      for (const dueAt of [5, 3, 4]) await tx.jobs.put({ ...job, dueAt });
      await tx.jobs.put({ ...job, id: `expire:${request}:1`, kind: "expire" });
      await tx.jobs.drop(request, ["expire"]);
      for (let count = 0; count < 40; count += 1) {
        await tx.audit.append(sampleEvent());
        await tx.outbox.put(sampleMessage({ key: `message ${count}` }));
      }
    });
    assert.deepEqual(await store.jobs.due(9, 10), [{ ...job, dueAt: 3 }]);
    const { rows, lastId } = await store.outbox.after(0, 100);
    assert.deepEqual([rows.length, rows.at(-1)?.id, lastId], [40, 40, 40]);
    assert.equal((await store.transact((tx) => tx.audit.append(sampleEvent()))).seq, 40);
  });

  rule("a pruned digest is gone for later transactions too", async (store) => {
    const digest = { userId: "U1", revision: 1, key: "k", openedAt: 1, pingedAt: 1, requests: [] };
    await store.transact((tx) => tx.digests.put(digest));
    await store.transact((tx) => tx.leftovers.prune(10, 10));
    assert.deepEqual(await store.transact((tx) => tx.digests.several(["U1"])), []);
  });

  rule("a request's jobs are dropped by kind, but not those that run, and not another request's", async (store) => {
    const [mine, other] = [requestId("1"), requestId("2")];
    const jobs = [
      { id: `remind:${mine}:1:1`, kind: "remind", request: mine },
      { id: `remind:${mine}:1:2`, kind: "remind", request: mine },
      { id: `expire:${mine}:1:5`, kind: "expire", request: mine },
      { id: `digest:${mine}:4`, kind: "digest", request: mine },
      { id: `remind:${other}:1:1`, kind: "remind", request: other },
    ] as const;
    await store.transact(async (tx) => {
      for (const job of jobs) await tx.jobs.put({ ...job, dueAt: 1 });
      await tx.jobs.claim([jobs[0].id], { by: "runner", until: 9, now: 1 });
      await tx.jobs.drop(mine, ["remind", "expire"]);
    });
    const left = (await store.jobs.due(1, 10)).map(({ id }) => id);
    assert.deepEqual(left, [jobs[3].id, jobs[0].id, jobs[4].id]);
  });
}

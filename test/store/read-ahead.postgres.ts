// Tests that votes which wait together don't each make round trips to PostgreSQL, for which the last would have to wait.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Tx } from "../../src/core/ports/store.ts";
import type { Request } from "../../src/core/records/request.ts";
import { startCountingProxy } from "../postgres/counting-proxy.ts";
import { freshDatabase, storeAt } from "../postgres/fresh.ts";
import { requestId, sampleEvent, sampleRequest } from "./samples.ts";

test("fifteen votes at once take hardly more round trips than one", async (t) => {
  const proxy = await startCountingProxy(await freshDatabase(t));
  const store = await storeAt(t, proxy.url);
  t.after(proxy.stop);
  const requests = Array.from({ length: 15 }, (_, index) => ({
    ...sampleRequest(),
    id: requestId(index.toString(16)),
  }));
  for (const request of requests) await store.transact((tx) => tx.requests.insert(request));

  const vote = ({ id }: Request): Promise<void> => {
    const deliveryKey = `click on ${id}`;
    const work = async (tx: Tx): Promise<void> => {
      const before = await tx.requests.get(id);
      assert.ok(before !== null && (await tx.seen.mark(deliveryKey, 2 ** 50)));
      await tx.requests.replace({ ...before, revision: before.revision + 1 }, before.revision);
      await tx.audit.append(sampleEvent());
    };
    return store.transact(work, { request: id, deliveryKey });
  };
  const writesBefore = proxy.writes();
  await Promise.all(requests.map(vote));

  // The lock, the read, the first vote's writes, those of the others, and the commit. Long writes may arrive in parts.
  const writes = proxy.writes() - writesBefore;
  assert.ok(writes <= 10, `${writes} writes to the socket`);
  assert.equal((await store.audit.head())?.seq, requests.length - 1);
});

test("urgent work is durable before the work that it overtook begins, and the oldest work is never overtaken", async (t) => {
  const store = await storeAt(t, await freshDatabase(t));
  const order: string[] = [];
  const write = async (name: string, isUrgent: boolean): Promise<void> => {
    const work = (tx: Tx) => {
      order.push(name);
      return tx.audit.append(sampleEvent());
    };
    await store.transact(work, { request: requestId("1"), isUrgent });
    if (isUrgent) order.push(`${name} is durable`);
  };

  await Promise.all([write("oldest", false), write("job", false), write("first", true), write("second", true)]);
  assert.deepEqual(order, ["oldest", "first", "second", "first is durable", "second is durable", "job"]);
});

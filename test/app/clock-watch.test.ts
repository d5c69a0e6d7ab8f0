// Tests that a clock jump is reported in its own message, so that a summary of events does not hide it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jumpRefusal, watchClock } from "../../src/app/clock-watch.ts";
import type { Store } from "../../src/core/ports/store.ts";
import type { OutboxMessage } from "../../src/core/records/outbox.ts";
import { eventually, HandClock } from "../support/hand-clock.ts";

test("a jump and its end are told once each, apart from the lines of events", async () => {
  const clock = new HandClock();
  const put: OutboxMessage[] = [];
  const outbox = { put: async (message: OutboxMessage) => void put.push(message) };
  const store = {
    transact: (work: (tx: unknown) => Promise<unknown>) => work({ outbox }),
  } as unknown as Pick<Store, "transact">;
  let skewMs = 0;
  const watch = watchClock({
    clock,
    store,
    newestAt: 0,
    channelId: "C0AUDITCH",
    onQueued: () => undefined,
    wrongClock: () => jumpRefusal(skewMs),
  });
  const look = async (): Promise<void> => {
    await eventually(() => clock.waits.length > 0);
    clock.advance(1_000);
    await eventually(() => clock.waits.length > 0);
  };
  skewMs = 86_400_000;
  await look();
  await look();
  assert.match(watch.refusal()?.message ?? "", /jumped 86400 s ahead/);
  skewMs = 0;
  await look();
  await look();
  assert.equal(watch.refusal(), null);
  assert.deepEqual(
    put.map(({ lane, message }) => [lane, message.summary.slice(0, 30)]),
    [
      ["story", "All changes are refused: the c"],
      ["story", "The clock is right again: chan"],
    ],
  );
  await watch.stop();
});

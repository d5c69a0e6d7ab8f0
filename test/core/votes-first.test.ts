// Tests that long reads give way to votes, and still get their share.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { yieldToEventLoop } from "../../src/core/async/event-loop.ts";
import type * as VotesFirst from "../../src/core/async/votes-first.ts";

// The module remembers its pauses. With a copy of it, the made-up times reach no other test.
const copy = new URL("../../src/core/async/votes-first.ts?copy", import.meta.url);
const { aheadOfReads, behindVotes }: typeof VotesFirst = await import(copy.href);
let now = 0;

async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await nextTurn();
}

/** Starts three endless reads. Time passes only by `pass`. */
function startReads(t: TestContext) {
  now += 1_000;
  let isOver = false;
  let slices = 0;
  t.mock.method(performance, "now", () => now);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const read = async () => {
    for (; !isOver; slices += 1) await yieldToEventLoop();
  };
  const reads = [read, read, read].map(behindVotes);
  t.after(() => {
    isOver = true;
    return Promise.all(reads);
  });
  return {
    async slicesIn(count: number): Promise<number> {
      const before = slices;
      await turns(count);
      return slices - before;
    },
    pass(ms: number): void {
      now += ms;
      t.mock.timers.tick(ms);
    },
  };
}

test("reads do nothing until the last vote has ended, and then go on one in a turn", async (t) => {
  const { slicesIn } = startReads(t);
  await turns(2);
  assert.deepEqual(await Promise.all([5, 20].map((count) => aheadOfReads(() => slicesIn(count)))), [0, 0]);
  assert.ok((await slicesIn(2)) <= 2);
  assert.equal(await slicesIn(10), 10);
});

test("a vote that fails releases the reads", async (t) => {
  const { slicesIn } = startReads(t);
  await assert.rejects(aheadOfReads(() => turns(5).then(() => Promise.reject(new Error("no store")))));
  assert.ok((await slicesIn(5)) > 0);
});

test("other work, such as a running change, does not wait for a vote or behind a paused read", async (t) => {
  startReads(t);
  const first = await aheadOfReads(() => Promise.race([yieldToEventLoop().then(() => "other work"), turns(10)]));
  assert.equal(first, "other work");
});

test("beside a vote that is stuck, reads run half of the time", async (t) => {
  const { slicesIn, pass } = startReads(t);
  const ran: boolean[] = [];
  await aheadOfReads(async () => {
    for (; ran.length < 7; pass(250)) ran.push((await slicesIn(5)) > 0);
  });
  assert.deepEqual(ran, [false, true, false, true, false, true, false]);
});

// Tests when `poll` checks, waits and ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { poll } from "../../src/core/async/poll.ts";

function polling() {
  const stop = new AbortController();
  const waits: number[] = [];
  const wait = async (ms: number, signal?: AbortSignal): Promise<void> => {
    assert.equal(signal, stop.signal);
    waits.push(ms);
  };
  return { stop, waits, options: { clock: { now: () => 0, wait }, signal: stop.signal, intervalMs: 5 } };
}

test("it checks at once, waits between checks, and returns the first result", async () => {
  const { waits, options } = polling();
  assert.equal(await poll(options, async () => (waits.length < 2 ? null : false)), false);
  assert.deepEqual(waits, [5, 5]);
});

test("a back-off doubles the wait up to its limit", async () => {
  const { waits, options } = polling();
  await poll({ ...options, intervalMs: { firstMs: 100, maxMs: 300 } }, async () => (waits.length < 3 ? null : "done"));
  assert.deepEqual(waits, [100, 200, 300]);
});

test("the check during which the signal aborts still counts, and none begins after it", async () => {
  for (const result of ["done", null]) {
    const { stop, options } = polling();
    let checks = 0;
    const check = async () => {
      checks += 1;
      stop.abort();
      return result;
    };
    assert.deepEqual([await poll(options, check), await poll(options, check), checks], [result, null, 1]);
  }
});

// Tests a watch of a kind that nobody writes, for which an API server with an old etcd sends no bookmark.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultTiming } from "../../../src/integrations/kubernetes/api.ts";
import { reflect } from "../../../src/integrations/kubernetes/reflector.ts";

test("the server ends a quiet watch before it counts as dead, and the cache stays live", async () => {
  const [stop, lengths, heard] = [new AbortController(), [], []];
  let now = 0;
  const open = async ({ query }) => {
    const ms = query.timeoutSeconds * 1_000;
    if (lengths.push(ms) === 3) stop.abort();
    const next = async () => {
      now += ms;
      return { done: true };
    };
    return { kind: "stream", status: 200, chunks: { [Symbol.asyncIterator]: () => ({ next }) }, cancel() {} };
  };
  const send = async () => ({ kind: "answer", status: 200, body: { metadata: { resourceVersion: "1" } } });
  const parts = {
    api: { timing: defaultTiming, open, send },
    clock: { now: () => now, wait: () => new Promise(setImmediate) },
    backOff: { next: () => 0, reset() {} },
    sink: { listing() {}, listed() {}, heard: (isLive) => heard.push(isLive) },
  };
  await reflect(parts, stop.signal);
  assert.ok(lengths.every((ms) => ms + defaultTiming.callMs < defaultTiming.silentMs));
  assert.deepEqual(heard, [true, true, true]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { batchByTurn } from "../../src/core/async/batch.ts";

test("the callers of one turn share a read for each key", async () => {
  let reads = 0;
  const read = batchByTurn(async (key) => `${key}${++reads}`);
  assert.deepEqual(await Promise.all([read("a"), read("b"), read("a")]), ["a1", "b2", "a1"]);
});

test("a caller neither gets nor waits for a read that began before its call", async () => {
  const [began, slow] = [Promise.withResolvers(), Promise.withResolvers()];
  const answers = [slow.promise, "new"];
  const read = batchByTurn(async () => {
    began.resolve();
    return answers.shift();
  });
  const first = read("a");
  await began.promise;
  assert.equal(await read("a"), "new");
  slow.reject(new Error("the store is away"));
  await assert.rejects(first, /away/);
});

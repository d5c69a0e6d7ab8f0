// Tests that reads which start together share a query, and that none of them gets an old answer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { gatherReads } from "../../src/store/gather-reads.ts";

function squares() {
  const queries: (readonly number[])[] = [];
  const get = gatherReads(async (keys: readonly number[]) => {
    queries.push(keys);
    if (keys.includes(13)) throw new Error("the database is away");
    return new Map(keys.filter((key) => key >= 0).map((key) => [key, key * key]));
  });
  return { queries, get };
}

test("reads of one turn share a query, and each gets its own row or null", async () => {
  const { queries, get } = squares();
  assert.deepEqual(await Promise.all([2, 3, 2, -1].map(get)), [4, 9, 4, null]);
  assert.deepEqual(queries, [[2, 3, -1]]);
});

test("a query has at most sixteen keys", async () => {
  const { queries, get } = squares();
  const keys = Array.from({ length: 20 }, (_, index) => 100 + index);
  assert.deepEqual(
    await Promise.all(keys.map(get)),
    keys.map((key) => key * key),
  );
  assert.deepEqual(queries, [keys.slice(0, 16), keys.slice(16)]);
});

test("a read never joins a query that has started, so it sees what was committed before it", async () => {
  const [started, answered] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let halted = "no";
  const get = gatherReads(async () => {
    const seen = new Map([["halted", halted]]);
    started.resolve();
    await answered.promise;
    return seen;
  });
  const before = get("halted");
  await started.promise;
  halted = "yes";
  const after = get("halted");
  answered.resolve();
  assert.deepEqual([await before, await after], ["no", "yes"]);
});

test("a failed query fails its reads, and no later one", async () => {
  const { get } = squares();
  await Promise.all([13, 2].map((key) => assert.rejects(get(key), /away/)));
  assert.equal(await get(2), 4);
});

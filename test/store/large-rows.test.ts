// Tests that the rows of large requests are read one at a time, and that no reader gets an old one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { oneAtATime } from "../../src/store/large-rows.ts";

function rows() {
  const queries: string[] = [];
  const read = oneAtATime(async (id) => {
    const body = `query ${queries.push(id)}`;
    await setImmediate();
    if (id === "damaged") throw new Error("the database is away");
    return { id, body, secret: null };
  });
  return { queries, read };
}

test("those who wait for the same row share a query, and one query runs at a time", async () => {
  const { queries, read } = rows();
  const found = Promise.all(["a", "b", "a", "b"].map(read));
  await Promise.resolve();
  assert.deepEqual(queries, ["a"]);

  assert.deepEqual(
    (await found).map((row) => row?.body),
    ["query 1", "query 2", "query 1", "query 2"],
  );
});

test("nobody joins a query that has begun", async () => {
  const { queries, read } = rows();
  void read("a");
  await Promise.resolve();
  assert.deepEqual(queries, ["a"]);
  assert.equal((await read("a"))?.body, "query 2");
});

test("a failed query fails no other", async () => {
  const { read } = rows();
  const [damaged, other] = [read("damaged"), read("a")];
  await assert.rejects(damaged, /away/);
  assert.equal((await other)?.id, "a");
});

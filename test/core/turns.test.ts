// Tests that a burst of work yields to the event loop between items.
import assert from "node:assert/strict";
import { test } from "node:test";
import { yieldToEventLoop } from "../../src/core/async/event-loop.ts";

test("between two pieces of work the event loop turns", async () => {
  const order: string[] = [];
  const other = (left: number): void => {
    order.push("other");
    if (left > 1) setImmediate(other, left - 1);
  };
  setImmediate(other, 3);
  await Promise.all(["first", "second", "third"].map((name) => yieldToEventLoop().then(() => order.push(name))));
  assert.deepEqual(order, ["other", "first", "other", "second", "other", "third"]);
});

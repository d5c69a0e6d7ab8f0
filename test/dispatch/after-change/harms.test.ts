import assert from "node:assert/strict";
import { test } from "node:test";
import { invalidateHarms, readHarms } from "../../../src/dispatch/history/harms.ts";

test("harms are read again after a second, or after a write", async () => {
  let [now, reads] = [0, 0];
  const deps = { clock: { now: () => now }, store: { workloads: { get: async () => ({ harms: [++reads] }) } } };
  assert.deepEqual(await Promise.all(["a", "a", "b"].map((id) => readHarms(deps, id))), [[1], [1], [2]]);
  invalidateHarms(deps.store, "a");
  assert.deepEqual(await readHarms(deps, "a"), [3]);
  now = 1_000;
  assert.deepEqual(await readHarms(deps, "b"), [4]);
});

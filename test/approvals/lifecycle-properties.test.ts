// Tests that the request lifecycle agrees with a reference model for any order of events (F11).
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertLifecyclesMatchModel } from "./random-lifecycles.ts";

test("F11: 2,500 lives of 20 to 60 events agree with the model", async () => {
  const steps = await assertLifecyclesMatchModel({ runs: 2_500 });
  assert.ok(steps >= 50_000, `only ${steps} steps`);
});

// Tests which pods `status` counts as failed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PodCounter } from "../../../src/integrations/kubernetes/pod-rows.ts";

test("a pod that a rollout has stopped by a signal is no failure, and an evicted one is", () => {
  const counter = new PodCounter();
  for (const reason of ["Terminating", "Evicted"]) counter.add({ phase: "Failed", reason }, 1);
  assert.deepEqual(counter.counts(), { total: 1, ready: 0, pending: 0, failed: 1 });
});

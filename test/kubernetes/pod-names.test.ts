// Tests matching pods to a workload by the names that controllers give them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isGenerated, podNamePattern } from "../../src/kubernetes/pod-names.ts";
import { kind } from "../dispatch/clusters.ts";

const long = "a-workload-whose-name-is-so-long-that-its-pods-are-cut";

const names: readonly (readonly [kind: string, name: string, pods: readonly string[], others: readonly string[]])[] = [
  ["Deployment", "web", ["web-6d5f9c7b8d-x2x4q", "web-5-x2x4q"], ["web-api-6d5f9c7b8d-x2x4q", "web-0", "web-x2x4q"]],
  ["Deployment", long, [`${long}-6d5x2x4q`], [`${long}-6d5f9c7b8d-x2x4q`]],
  ["Deployment", `${long}-indeed`, [`${long}-indx2x4q`], [`${long}-x2x4q`]],
  ["StatefulSet", "cart.v1", ["cart.v1-0", "cart.v1-12"], ["cartxv1-0", "cart.v1-a"]],
  ["DaemonSet", "agent", ["agent-x2x4q"], ["agent-6d5f9c7b8d-x2x4q"]],
  ["Job", "load", ["load-x2x4q", "load-3-x2x4q"], ["load-api-x2x4q"]],
  ["CronJob", "nightly", ["nightly-29384756-x2x4q"], ["nightly-x2x4q"]],
  ["Pod", "web-0", ["web-0"], ["web-01"]],
];

for (const [of, name, pods, others] of names)
  test(`the pods of the ${of} ${name}`, () => {
    const pattern = new RegExp(`^(?:${podNamePattern({ kind: kind("x", "", { kind: of }), name })})$`);
    assert.deepEqual(
      [...pods, ...others].filter((one) => pattern.test(one)),
      pods,
    );
  });

test("a name that a workload gave is told from one that a person gave", () => {
  assert.deepEqual(["web-x2x4q", "web-0", "checkout", "web-users"].map(isGenerated), [true, false, false, false]);
});

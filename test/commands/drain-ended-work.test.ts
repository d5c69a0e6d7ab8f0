// Tests which commands and Jobs the card of a drain names as ended for good.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findEndedWork } from "../../src/commands/cluster/nodes/ended-work.ts";
import { evictionRisks } from "../../src/commands/cluster/nodes/evictions.ts";
import { commandLabel } from "../../src/core/kube/command-pods.ts";

const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "load", controller: true }];
const pod = (name, labels = {}, status = {}) => ({
  metadata: { name, namespace: "shop", labels, ownerReferences },
  status,
});
const withRule = (backoffLimit, rule) => ({ spec: { backoffLimit, podFailurePolicy: { rules: [rule] } } });
const onPodConditions = [{ type: "DisruptionTarget", status: "True" }];

function risksOf(job, ...pods) {
  const risks = evictionRisks(
    pods.map((before) => ({ before })),
    "node-1",
    findEndedWork(pods, new Map([["shop/load", job]]), () => false),
  );
  // Another kind would change the digest of a request that waits.
  assert.ok(risks.every(({ kind }) => kind === "deletion"));
  return risks.map(({ says }) => says).join(" ");
}

test("a Job is named if the evictions use up its tries", () => {
  const [fails, goesOn] = [/^Job shop\/load has no try left.* 2 pods are evicted\.$/, /^2 pods .* on other nodes\.$/];
  for (const [job, expected] of [
    [{ spec: { backoffLimit: 2 } }, goesOn],
    [{ spec: { backoffLimit: 2 }, status: { failed: 1 } }, fails],
    [{ spec: { backoffLimitPerIndex: 0 } }, fails],
    [withRule(0, { action: "Ignore", onPodConditions }), goesOn],
    [withRule(6, { action: "FailJob", onPodConditions }), fails],
    [withRule(6, { action: "FailJob", onExitCodes: { operator: "NotIn", values: [3] } }), fails],
    [null, /could not be read, and may have no try left/],
  ])
    assert.match(risksOf(job, pod("a"), pod("b")), expected, JSON.stringify(job));
});

test("a request is named only while its command runs", () => {
  const ephemeralContainerStatuses = [
    { name: "countersign-r-3" },
    { name: "countersign-r-4", state: { terminated: {} } },
  ];
  const ended = pod("b", { [commandLabel]: "r-2" }, { phase: "Succeeded" });
  const text = risksOf({}, pod("a", { [commandLabel]: "r-1" }), ended, pod("c", {}, { ephemeralContainerStatuses }));
  assert.deepEqual(text.match(/r-\d/g), ["r-1", "r-3"]);
  assert.match(text, /on other nodes for 1 of them/);
});

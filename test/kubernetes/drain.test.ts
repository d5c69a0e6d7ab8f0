// Tests which pods a drain evicts, and what each of them loses.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { classifyForDrain, type DrainOutcome } from "../../src/kubernetes/drain.ts";

const owned = (kind: string, name = "own"): JsonObject => ({ ownerReferences: [{ kind, name, controller: true }] });
const pod = (metadata: JsonObject, more: JsonObject = {}): JsonObject => ({
  metadata: { namespace: "shop", name: "p", ...metadata },
  ...more,
});
const scratch = {
  spec: {
    volumes: [
      { name: "config", configMap: {} },
      { name: "scratch", emptyDir: {} },
    ],
  },
};
const ended = { status: { phase: "Succeeded" } };
const mirror = { annotations: { "kubernetes.io/config.mirror": "hash" } };
const evicted = (loses: readonly string[] = [], isUnmanaged = false): DrainOutcome => ({
  kind: "evicted",
  loses,
  isUnmanaged,
});

const table: readonly (readonly [string, JsonObject, DrainOutcome])[] = [
  ["of a ReplicaSet", pod(owned("ReplicaSet")), evicted()],
  ["without a controller", pod({}), evicted([], true)],
  [
    "with an owner that does not control it",
    pod({ ownerReferences: [{ kind: "Node", name: "n" }] }),
    evicted([], true),
  ],
  ["with an emptyDir", pod(owned("ReplicaSet"), scratch), evicted(["scratch"])],
  ["that has ended loses nothing", pod({}, { ...scratch, ...ended }), evicted()],
  ["being deleted", pod({ deletionTimestamp: "2026-11-21T03:00:00Z" }, scratch), { kind: "leaving" }],
  ["of a DaemonSet", pod(owned("DaemonSet"), scratch), { kind: "daemon" }],
  ["of a DaemonSet, ended", pod(owned("DaemonSet"), ended), evicted()],
  ["of a DaemonSet that is no more", pod(owned("DaemonSet", "lost")), evicted([], true)],
  ["of the kubelet's own files", pod({ ...owned("Node"), ...mirror }, scratch), { kind: "static" }],
];

for (const [what, object, fate] of table)
  test(`a pod ${what}: ${fate.kind}`, () => {
    assert.deepEqual(
      classifyForDrain(object, (_, name) => name !== "lost"),
      fate,
    );
  });

// Tests that a workload whose health the bot can't see is not one that an undo may restore.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { checkRestorable } from "../../../src/dispatch/auto-undo/restorable.ts";
import { deploymentKind } from "../../store/samples.ts";

const web = { cluster: "production", kind: deploymentKind, namespace: "shop", name: "web", uid: "u1" };
const status = { replicas: 1, updatedReplicas: 1, availableReplicas: 1, readyReplicas: 1 };
const healthy = {
  read: async () => ({ kind: "Deployment", metadata: { uid: "u1" }, spec: { replicas: 1 }, status }),
  kindOf: async () => ({ kind: "Pod" }),
  list: async () => ({ items: [] }),
};

function check(cluster: object | null) {
  const ports = { clusters: { get: () => cluster, all: () => [] }, pastChanges: { held: async () => [] } };
  return checkRestorable(ports as never, web, []);
}

test("a workload is not restorable if it or its cluster is gone", async () => {
  assert.equal(await check(healthy), null);
  assert.equal((await check(null))?.code, "no-such-cluster");
  assert.equal((await check({ ...healthy, read: async () => null }))?.code, "no-such-target");
});

test("a workload is not restorable if the bot can't list its pods", async () => {
  const list = async () => refuse("cluster-rejects", "The cluster refused the list.", "Try again.");
  assert.match((await check({ ...healthy, list }))?.message ?? "", /can't see the pods\. The cluster refused/);
});

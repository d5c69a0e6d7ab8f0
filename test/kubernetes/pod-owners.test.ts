// Tests which workloads and pods of a namespace are listed as possible users of a ConfigMap.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hasEnded, listPodOwners } from "../../src/kubernetes/config-maps/pod-owners.ts";
import { refusedAs } from "../commands/make.ts";
import { byEnvFrom, user } from "../support/config-maps.ts";
import { clusterWith, ownersOf } from "./pod-owner-samples.ts";

const rolloutOf = (kind, name) =>
  user("canary", {}, { kind: "Rollout", spec: { template: {}, workloadRef: { kind, name } } });

test("a Rollout has the template of the Deployment that its workloadRef names", async () => {
  const web = user("web", byEnvFrom("settings"));
  const owners = await ownersOf(user("mail", {}), web, rolloutOf("Deployment", "web"));
  assert.equal(owners.at(-1).holder.ref.name, "web");
  assert.deepEqual(owners.at(-1).template, web.spec.template);
});

test("a workload of another kind does not stand in for a Rollout's missing Deployment", async () => {
  const owners = await ownersOf(user("web", {}, { kind: "StatefulSet" }), rolloutOf("Deployment", "web"));
  assert.deepEqual([owners.at(-1).holder, owners.at(-1).template], [undefined, {}]);
});

test("a namespace is refused if a Rollout's workloadRef is no Deployment", async () => {
  const listed = await listPodOwners(clusterWith([rolloutOf("PodTemplate", "web")]), "shop");
  assert.match(refusedAs(listed), /^unsupported-strategy: .* Rollout canary uses: its workloadRef is no Deployment/);
});

test("a pod's own workloadRef does not make it a Rollout", async () => {
  // Kubernetes 1.35 has this field for gang scheduling (KEP-4671).
  const pod = user("worker", { pod: { workloadRef: { name: "training", podGroup: "workers" } } }, { kind: "Pod" });
  const [owner] = await ownersOf(pod);
  assert.deepEqual(owner.template, pod);
});

test("a pod is listed only if no listed workload stands for it", async () => {
  const hashed = { "pod-template-hash": "5d8f" };
  for (const [apiVersion, kind, labels, isListed] of [
    ["apps/v1", "StatefulSet", {}, false],
    ["apps/v1", "DaemonSet", {}, false],
    ["batch/v1", "Job", {}, false],
    ["apps/v1", "ReplicaSet", hashed, false],
    ["apps/v1", "ReplicaSet", {}, true],
    ["apps.kruise.io/v1", "CloneSet", hashed, true],
  ]) {
    const metadata = { name: "web-0", labels, ownerReferences: [{ apiVersion, kind, name: "web", controller: true }] };
    const owners = await ownersOf({ ...user("web-0", {}, { kind: "Pod" }), metadata });
    assert.equal(owners.length, isListed ? 1 : 0, kind);
  }
});

test("a pod or a Job has ended once it has succeeded, has failed or is being deleted", () => {
  const withCondition = (type, status) => ({ status: { conditions: [{ type, status }] } });
  for (const [object, expected] of [
    [{ status: { phase: "Succeeded" } }, true],
    [{ status: { phase: "Failed" } }, true],
    [{ status: { phase: "Running" } }, false],
    [{ metadata: { deletionTimestamp: "2026-11-21T03:00:00Z" } }, true],
    [withCondition("Complete", "True"), true],
    [withCondition("Failed", "True"), true],
    [withCondition("Failed", "False"), false],
    [withCondition("Suspended", "True"), false],
  ])
    assert.equal(hasEnded(object), expected, JSON.stringify(object));
});

test("a pod without an owner is listed only until it ends", async () => {
  const inPhase = (phase) => ({ ...user("once", {}, { kind: "Pod" }), status: { phase } });
  assert.equal((await ownersOf(inPhase("Running"))).length, 1);
  assert.deepEqual(await ownersOf(inPhase("Succeeded")), []);
});

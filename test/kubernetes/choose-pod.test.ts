// Tests which pod of a Rollout is chosen for a command, and which owners the policy gets to see.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../src/core/refusal.ts";
import { rolloutRevision } from "../../src/kubernetes/argo-rollout.ts";
import { choosePod } from "../../src/kubernetes/live/choose-pod.ts";
import { kind } from "../dispatch/clusters.ts";

const groups = { Pod: "", ReplicaSet: "apps", Deployment: "apps", Rollout: "argoproj.io" };
const kindNamed = (name) => kind(`${name.toLowerCase()}s`, groups[name], { kind: name, shortNames: [] });
const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "Ask its admin.");

function make(kindName, name, owner) {
  const ownerReferences = owner ? [{ kind: owner.kind, ...owner.metadata, controller: true }] : [];
  return {
    kind: kindName,
    metadata: { name, uid: `uid-${name}`, ownerReferences, annotations: { [rolloutRevision]: "1" } },
  };
}

const deployment = make("Deployment", "template");
const rollout = { ...make("Rollout", "cart"), spec: { workloadRef: { kind: "Deployment", name: "template" } } };
const replicaSet = make("ReplicaSet", "cart-1", rollout);

function pod(name, status) {
  const conditions = [
    { type: "PodScheduled", status: "True" },
    { type: "Ready", status },
  ];
  return { ...make("Pod", name, replicaSet), status: { phase: "Running", conditions } };
}

const ready = pod("ready", "True");
const objects = [deployment, rollout, replicaSet, pod("starting", "False"), ready];

function choose(target, unreadable) {
  const cluster = {
    kindOf: async (word) => kindNamed(word === "pods" ? "Pod" : "ReplicaSet"),
    kindOfManifest: async (_version, name) => kindNamed(name),
    read: async ({ name }) =>
      name === unreadable ? forbidden : objects.find(({ metadata }) => metadata.name === name),
    list: async (query) => ({ items: objects.filter((one) => one.kind === query.kind.kind), remaining: 0 }),
  };
  const ref = { cluster: "production", kind: kindNamed(target.kind), namespace: "shop", name: target.metadata.name };
  return choosePod({ clusters: { get: () => cluster }, cluster }, ref);
}

test("a Rollout's ready pod is chosen, and not one that is only scheduled", async () => {
  assert.equal((await choose(rollout)).pod.ref.name, "ready");
});

test("a pod's owners are its Rollout and the Deployment that holds the template", async () => {
  const { owners } = await choose(ready);
  assert.deepEqual(
    owners.map(({ ref }) => ref.name),
    ["cart", "template"],
  );
});

test("a pod is refused if it or any of its owners can't be read", async () => {
  for (const name of ["ready", "cart-1", "cart", "template"]) assert.equal(await choose(ready, name), forbidden, name);
});

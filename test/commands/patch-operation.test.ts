// Tests that a patch leaves the operations of Argo CD to `sync`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { observePatch } from "../../src/commands/cluster/patches/observe.ts";

test("a patch starts no operation of Argo CD", async () => {
  const kind = {
    resource: "applications",
    singular: "application",
    group: "argoproj.io",
    version: "v1alpha1",
    kind: "Application",
    namespaced: true,
  };
  const target = { cluster: "production", kind, namespace: "argocd", name: "web", uid: "1" };
  const object = { metadata: { name: "web", uid: "1" } };
  const patch = { operation: { sync: { revision: "v1" } } };
  const cluster = { read: async () => object, hide: (same) => same, preview: async () => ({ ...object, ...patch }) };
  const ports = { clusters: { get: () => cluster }, manifests: { read: async () => [{ content: { patch } }] } };
  const { message } = await observePatch(ports, { target, type: "merge", patch: JSON.stringify(patch) });
  assert.equal(message, "patch starts no operation of Argo CD.");
});

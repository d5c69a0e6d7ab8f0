// Tests that a patch tells the policy the arguments of the verb whose effect it has.
import assert from "node:assert/strict";
import { test } from "node:test";
import { observePatch } from "../../src/commands/cluster/patches/observe.ts";
import { sameEffects } from "../../src/commands/cluster/patches/same-effect.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";

test("a rule on the arguments of switch or promote sees those of a patch", () => {
  for (const [resource, group, after, effect] of [
    ["services", "", { spec: { selector: { track: "green" } } }, { verb: "switch", args: { label: "track=green" } }],
    ["rollouts", "argoproj.io", { spec: { strategy: { canary: {} } } }, { verb: "promote", args: { full: "" } }],
  ] as const) {
    const change = { object: { kind: { resource, group } }, before: {}, after } as unknown as PreviewedChange;
    assert.deepEqual(sameEffects(change, "").at(-1), effect);
  }
});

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

// Tests that a patch tells the policy the arguments of the verb whose effect it has.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { sameEffects } from "../../src/changes/same-effects.ts";
import { canaryParams } from "../../src/commands/canary/canary.ts";
import { observePatch } from "../../src/commands/cluster/patches/observe.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import { withEdits } from "../../src/dispatch/plan/edit-questions.ts";
import { makeQuestion } from "../approvals/make.ts";
import { loadRules } from "../approvals/yaml-policy.ts";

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

test("Guarantee (policy): A rule that restricts a canary by any of its arguments holds for the patch of a route", () => {
  const kind = { resource: "httproutes", singular: "httproute", group: "gateway.networking.k8s.io" };
  const object = { cluster: "production", kind, namespace: "shop", name: "web" };
  const effects = sameEffects({ object, before: {}, after: { spec: { rules: [] } } }, "");
  assert.deepEqual(["target", ...effects[0].unknownArgs], Object.keys(canaryParams));
  const plan = { changes: [], risks: [], affected: [{ object, labels: {}, effects }] };
  const context = {
    action: { name: "patch", params: {}, sets: () => null },
    args: {},
    plan,
    environmentOf: () => "production",
  };
  const question = withEdits(context, makeQuestion({ verb: "patch" }));
  const decided = (condition: string, effect: string) => {
    const rules = [
      "{ name: patches, when: { verbs: patch }, allow: true }",
      `{ name: careful, when: { verbs: canary, ${condition} }, ${effect} }`,
    ];
    return decidePolicy(loadRules(rules).policy, question).kind;
  };
  for (const effect of ["deny: No.", "approvals: { count: 2, from: platform }"]) {
    for (const condition of [
      "args: { backend: v2 }",
      `if: 'has(args.steps) && args.steps == "100"'`,
      `if: '"every" in args'`,
    ])
      assert.notEqual(decided(condition, effect), "allow", condition);
    for (const condition of ['args: { target: "*/other" }', `if: 'args.target.endsWith("/other")'`])
      assert.equal(decided(condition, effect), "allow", condition);
  }
});

test("a taint that evicts counts as a drain that may lose data and bare pods", () => {
  const after = { spec: { taints: [{ key: "repair", effect: "NoExecute" }] } };
  const effects = sameEffects({ object: { kind: { resource: "nodes", group: "" } }, before: {}, after }, "");
  assert.deepEqual(effects.at(-1), { verb: "drain", unknownArgs: ["deleteEmptydirData", "force"] });
});

// Tests that only the intended object is deleted when two API groups share a kind name and an object name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";

const testEnv = await sharedTestEnv({ config: oneApproval });
const groups = ["mesh.example", "entry.example"];
const bot = { apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "countersign" };

for (const [group, kind, plural] of [
  ["mesh.example", "Gateway", "gateways"],
  ["entry.example", "Gateway", "gateways"],
  ["apps.example", "ConfigMap", "configmaps"],
] as const) {
  const names = { plural, singular: kind.toLowerCase(), kind };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  testEnv.cluster.objects.put({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: "Namespaced", names, versions: [{ name: "v1", served: true, storage: true, schema }] },
  });
  testEnv.cluster.objects.put({
    apiVersion: `${group}/v1`,
    kind,
    metadata: { name: "front", namespace: "shop" },
    spec: {},
  });
}
testEnv.cluster.objects.put({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "front", namespace: "shop" } });
testEnv.cluster.objects.put({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name: "namesakes" },
  rules: [{ apiGroups: [...groups, "apps.example"], resources: ["*"], verbs: ["*"] }],
});
testEnv.cluster.objects.put({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: "namesakes" },
  roleRef: { apiGroup: bot.apiGroup, kind: "ClusterRole", name: "namesakes" },
  subjects: [bot],
});
await testEnv.startBot();

const there = (kind: string) => testEnv.cluster.objects.get({ kind, namespace: "shop", name: "front" }) !== undefined;

test("a word that means several kinds is refused with all their names, for looking and for changing", async () => {
  for (const command of [
    "delete gateway/front -n shop because old",
    "get gateways -n shop",
    "describe shop/Gateway/front",
  ]) {
    const answer = await sendCommand(testEnv, ana, command);
    assert.match(answer, /means several kinds: gateways\.entry\.example and gateways\.mesh\.example/, command);
    assert.match(answer, /Choose one/, command);
  }
});

test("of a built-in kind and a custom one of its name, both there, the person picks", async () => {
  const answer = await sendCommand(testEnv, ana, "delete configmap/front -n shop because old");
  assert.match(answer, /2 objects are named/);
  assert.match(answer, /shop\/configmap\.v1\/front.*shop\/configmap\.apps\.example\/front/s);
});

test("the card names the group, and the other group's object stays", async () => {
  const end = await requestAndComplete(testEnv, ana, "delete shop/gateway.mesh.example/front because old");
  assert.match(end, /Delete Gateway \(mesh\.example\) front in shop/);
  assert.match(end, /production:shop\/gateway\.mesh\.example\/front/);
  assert.equal(there("mesh.example/gateways"), false);
  assert.equal(there("entry.example/gateways"), true);
});

test("what was picked is what is deleted", async () => {
  const end = await requestAndComplete(testEnv, ana, "delete production:shop/configmap.v1/front because old");
  assert.match(end, /Delete ConfigMap \(v1\) front/);
  assert.equal(there("/configmaps"), false);
  assert.equal(there("apps.example/configmaps"), true);
});

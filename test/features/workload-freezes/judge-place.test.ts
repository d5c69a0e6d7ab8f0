// Tests what the freeze of one workload makes of rights in every namespace, and of objects that a change only affects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isBystander } from "../../../src/features/workload-freezes/judge-object.ts";
import { judgePlace } from "../../../src/features/workload-freezes/judge-place.ts";

const stateless = { kind: "StatefulSet", metadata: { name: "db" }, spec: {} };
const withClaims = { ...stateless, spec: { volumeClaimTemplates: [{ metadata: { name: "data" } }] } };
const withSecret = { ...stateless, spec: { template: { spec: { imagePullSecrets: [{ name: "registry" }] } } } };

const roles = [
  { name: "reader", rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] },
  { name: "cleaner", rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["delete"] }] },
];

async function judge(place: object, { live = stateless, questions = [] } = {}): Promise<string> {
  const subject = {
    deps: { clusters: { get: () => null }, inForce: () => ({ access: { roles } }) },
    workload: { resource: "statefulsets.apps", name: "db" },
    reader: { live: async () => live },
    changes: [],
    questions,
  };
  return (await judgePlace(subject, { cluster: "production", namespace: "shop", ...place })).kind;
}

const binding = { kind: "clusterrolebinding.rbac.authorization.k8s.io", namespace: null, name: "team" };
const everywhere = { ...binding, isInEveryNamespace: true };

test("a change of rights in every namespace may reach the frozen workload", async () => {
  assert.equal(await judge(everywhere), "unknown");
  assert.equal(await judge(binding), "free");
});

test("a grant in its namespace or in all of them is free only if the role can only read", async () => {
  const grantOf = (role: string) => ({ questions: [{ verb: "grant", args: { role } }] });
  for (const place of [everywhere, { kind: "rolebinding.rbac.authorization.k8s.io", name: "team" }]) {
    assert.equal(await judge(place, grantOf("reader")), "free");
    assert.equal(await judge(place, grantOf("cleaner")), "unknown");
  }
});

for (const [what, place, live, verdict] of [
  ["claims, if it has claim templates,", { kind: "persistentvolumeclaim" }, withClaims, "unknown"],
  ["claims, if it uses none,", { kind: "persistentvolumeclaim" }, withSecret, "free"],
  ["Secrets, if it uses one,", { kind: "secret" }, withSecret, "unknown"],
  ["Secrets, if it uses none,", { kind: "secret" }, withClaims, "free"],
  ["Secrets of any namespace", { kind: "secret", namespace: null }, stateless, "unknown"],
  ["objects of any kind", { kind: "" }, stateless, "unknown"],
  ["pods", { kind: "pod" }, stateless, "unknown"],
  ["pods of the written object", { kind: "pod", sharesRules: true }, stateless, "free"],
] as const)
  test(`to a frozen workload, the deletion of unlisted ${what} is ${verdict}`, async () => {
    assert.equal(await judge({ ...place, name: "", isRelated: true }, { live }), verdict);
  });

test("a related object that stays is left out, unless it is a named workload or pod", () => {
  const related = { isRelated: true, operation: "update", kind: "service", name: "db" };
  assert.equal(isBystander(related), true);
  assert.equal(isBystander({ ...related, kind: "pod", name: "" }), true);

  for (const other of [{ kind: "pod" }, { kind: "statefulset.apps" }, { operation: "delete" }, { isRelated: false }])
    assert.equal(isBystander({ ...related, ...other }), false, JSON.stringify(other));
});

// Tests that cluster-scoped rights are printed where needed, and never exceed the reach of approvals.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { type RbacInput, rbacObjects } from "../../src/kubernetes/rbac.ts";

const role = "countersign:approved:drain";

function printed(more: Pick<RbacInput, "namespaces" | "clusterScoped">): readonly JsonObject[] {
  return rbacObjects({
    bot: { kind: "User", name: "bot" },
    listed: [],
    standing: false,
    watchesSecrets: false,
    constrained: true,
    ...more,
    groups: [],
    users: null,
    hasUid: false,
    extraKeys: [],
    granted: { clusterRoles: [], roles: [], wide: [], accounts: null },
    verbs: [{ role: "drain", access: [{ group: "", resource: "nodes", verbs: ["patch"], in: "cluster" }] }],
  });
}

const called = (objects: readonly JsonObject[], name: string) =>
  objects.filter((object) => textAt(object, "metadata", "name") === name);

test("an approval gives a verb's rights on nodes by a binding on the whole cluster, and the bot may act so", () => {
  const objects = printed({ namespaces: null, clusterScoped: true });
  const [given, binding] = called(objects, `${role}:cluster`);
  assert.deepEqual(given?.rules, [{ apiGroups: [""], resources: ["nodes"], verbs: ["patch"] }]);
  assert.equal(binding?.kind, "ClusterRoleBinding");
  assert.deepEqual(binding?.subjects, [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: role }]);
  assert.match(JSON.stringify(called(objects, "countersign:acts:cluster")), /impersonate-on:user-info:patch/);
  assert.match(JSON.stringify(called(objects, "countersign")), new RegExp(role));
});

test("where approvals reach some namespaces, they reach nodes only when that is said", () => {
  assert.doesNotMatch(JSON.stringify(printed({ namespaces: ["shop"], clusterScoped: false })), /drain/);
  assert.equal(called(printed({ namespaces: ["shop"], clusterScoped: true }), `${role}:cluster`).length, 2);
});

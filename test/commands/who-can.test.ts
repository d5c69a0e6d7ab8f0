// Tests that `who-can` lists subjects by binding in every scope, and says what the requester cannot read.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { findHolders } from "../../src/kubernetes/who-can.ts";
import { sendCommand } from "../support/chat.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { ana } from "../support/test-env.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";

const apiGroup = "rbac.authorization.k8s.io";
const role = (name: string, rule: Readonly<Record<string, string[]>>, namespace?: string) => ({
  apiVersion: `${apiGroup}/v1`,
  kind: namespace === undefined ? "ClusterRole" : "Role",
  metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
  rules: [{ apiGroups: [""], ...rule }],
});
const binding = (name: string, to: string, subject: Readonly<Record<string, string>>, namespace?: string) => ({
  apiVersion: `${apiGroup}/v1`,
  kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
  metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
  roleRef: { apiGroup, kind: to.startsWith("own-") ? "Role" : "ClusterRole", name: to },
  subjects: [subject],
});
const deployer = { kind: "ServiceAccount", name: "deployer" };

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness({}, [
    role("own-evict", { resources: ["pods/eviction"], verbs: ["create"] }, "shop"),
    role("one-secret", { resources: ["secrets"], resourceNames: ["db"], verbs: ["get"] }),
    binding("evicts", "own-evict", deployer, "shop"),
    binding("reads-db", "one-secret", { kind: "User", name: "eve", apiGroup }, "data"),
    binding("lost", "no-such-role", deployer, "shop"),
  ]);
});
after(() => bench.close());

test("users, groups and service accounts are told with their binding, in the namespace and the whole cluster", async () => {
  const said = await bench.read("who-can create pods/eviction -n shop");
  assert.match(said, /ServiceAccount shop\/deployer\s.*shop\s.*evicts \(role own-evict\)/);
  assert.match(said, /Group system:masters\s.*whole cluster\s.*cluster-admin/);
  assert.match(said, /roles that don't exist: ClusterRole no-such-role/);
  assert.doesNotMatch(said, /eve/);
});

test("a rule for some names lets nothing about others; a namespace and a kind that are not there are refused", async () => {
  assert.match(await bench.read("who-can get secrets/db"), /User eve\s.*data\s.*reads-db/);
  assert.doesNotMatch(await bench.read("who-can get secrets"), /eve/);
  assert.doesNotMatch(await bench.read("who-can get secrets/db -n shop"), /eve/);
  assert.match(await bench.read("who-can get secrets -n shpo"), /^no-such-namespace: .*-n shop/);
  assert.match(await bench.read("who-can get cheese"), /^no-such-kind/);
  assert.match(await bench.read("who-can get a/b/c"), /^bad-argument/);
});

test("a rule on every subresource of that name counts, one on the resource alone does not", () => {
  const access = { verb: "get", group: "", resource: "pods", subresource: "log", namespace: "shop" };
  const roles = (resources: string) => new Map([["/r", role("r", { resources: [resources], verbs: ["*"] })]]);
  const bindings = [binding("b", "r", deployer, "shop")];
  const holds = (resources: string) => findHolders(access, bindings, roles(resources)).holders.length;
  assert.deepEqual(["*", "*/log", "pods/log", "pods", "pods/exec"].map(holds), [1, 1, 1, 0, 0]);
});

test("what the asker may not read is said, and nothing is answered with the bot's rights", async (t) => {
  const testEnv = await startLinkedTestEnv(t);
  await testEnv.startBot();
  assert.match(await sendCommand(testEnv, ana, "who-can get pods -n shop"), /Forbidden by cluster production/);
  testEnv.cluster.objects.put(
    role("see-bindings", { apiGroups: [apiGroup], resources: ["rolebindings", "clusterroles"], verbs: ["list"] }),
  );
  testEnv.cluster.objects.put(
    binding("see-bindings", "see-bindings", { kind: "Group", name: "oidc:readers", apiGroup }),
  );
  const said = await sendCommand(testEnv, ana, "who-can get pods -n shop");
  assert.match(said, /oidc:readers/);
  assert.match(said, /incomplete: you have no permission to list ClusterRoleBindings, Roles/);
});

// Tests `cordon` and `uncordon`: the field they set, undoing each other, and rights on a cluster-scoped object.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { approve, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { ana, ben, writesOf } from "../support/test-env.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { refusedAs } from "./make.ts";

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness();
});
after(() => bench.close());

async function planned(text: string): Promise<Plan> {
  const plan = await bench.plan(text);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

const bodyOf = ({ changes: [change] }: Plan) => (change?.kind === "object" ? change.call.body : null);
const closed = (name: string, unschedulable: boolean) => {
  const node = bench.sample.objects.get({ kind: "Node", name }) ?? assert.fail(name);
  bench.sample.objects.put({ ...node, spec: { ...(node.spec as object), unschedulable } });
};

test("each writes kubectl's field and is the other's undo; what is so already is refused", async () => {
  const cordon = await planned("cordon node-1 because its disk fails");
  assert.equal(cordon.title, "Cordon node node-1 on production");
  assert.deepEqual(bodyOf(cordon), { spec: { unschedulable: true } });
  assert.deepEqual(cordon.undo.kind === "command" && cordon.undo.invocation, {
    verb: "uncordon",
    args: { target: "production:node/node-1" },
  });
  assert.match(refusedAs(await bench.plan("uncordon node-1")), /^already-so: production:node\/node-1 is not cordoned/);
  closed("node-1", true);
  const uncordon = await planned("uncordon node-1");
  assert.deepEqual(bodyOf(uncordon), { spec: { unschedulable: null } });
  assert.deepEqual(uncordon.undo.kind === "command" && uncordon.undo.invocation.verb, "cordon");
  assert.match(refusedAs(await bench.plan("cordon node-1")), /^already-so: .*\/ops uncordon production:node\/node-1/);
  closed("node-1", false);
});

test("how many nodes are left is told; none is a high risk, which voids what was approved without it", async () => {
  const risks = async () => (await planned("cordon node-1")).risks.map(({ kind, level }) => `${kind} ${level}`);
  assert.deepEqual(await risks(), ["fewer-nodes low"]);
  const { notes, digest } = await planned("cordon node-1");
  assert.match(notes.join(" "), /2 other nodes accept new pods/);
  for (const name of ["node-2", "node-3"]) closed(name, true);
  assert.deepEqual(await risks(), ["no-nodes-left high", "fewer-nodes low"]);
  assert.notEqual((await planned("cordon node-1")).digest, digest);
  for (const name of ["node-2", "node-3"]) closed(name, false);
});

const rbac = "rbac.authorization.k8s.io";
const nodeReaders = [
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "see-nodes" },
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] }],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "see-nodes" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "see-nodes" },
    subjects: [{ apiGroup: rbac, kind: "Group", name: "oidc:readers" }],
  },
];

test("an approved cordon is the person's own write, read back, and only a rule that is not about a namespace lets it", async (t) => {
  const shopOnly = "    - { name: shop-only, when: { namespaces: shop, verbs: uncordon }, allow: true }\n";
  const testEnv = await startLinkedTestEnv(t, {
    rbac: ["--namespaces", "shop", "--cluster-scoped"],
    config: (text) => oneApproval(text).replace(/^ {2}rules:\n/m, (rules) => `${rules}${shopOnly}`),
  });
  for (const object of nodeReaders) testEnv.cluster.objects.put(object);
  await testEnv.startBot();
  const isClosed = () =>
    testEnv.cluster.objects.get({ kind: "Node", name: "node-2" })?.spec as { unschedulable?: boolean };
  const card = await requestChange(testEnv, ana, "cordon node-2 because its disk fails");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(isClosed().unschedulable, true);
  const [write] = writesOf(testEnv.cluster).filter(({ user }) => user === "countersign");
  assert.deepEqual(write?.impersonated?.groups.slice(0, 2), ["oidc:readers", "countersign:approved:cordon"]);
  assert.match(
    await sendCommand(testEnv, ana, "can-i uncordon node/node-2"),
    /Yes, after approval[\s\S]*namespace: none; the rule asks for shop/,
  );
  const back = await requestChange(testEnv, ana, "uncordon node-2");
  await approve(testEnv, ben, back);
  await waitForCardText(testEnv, back, /is done and verified/);
  assert.equal(isClosed().unschedulable ?? false, false);
});

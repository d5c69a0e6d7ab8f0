// Tests that a drain evicts each approved pod once, despite budgets, connection faults and concurrent changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { approve, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { fastClock } from "../support/fast-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { faultOnce } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

const budget = { kind: "PodDisruptionBudget", namespace: "shop", name: "payments" };
const allows = (testEnv: TestEnv, minAvailable: string | number) =>
  testEnv.cluster.objects.edit(budget, { spec: { minAvailable } });

const isEviction = ({ path, query }: RequestEntry): boolean => path.endsWith("/eviction") && !query.has("dryRun");

const podsOn = (testEnv: TestEnv, node: string) =>
  ["shop", "data", "monitoring"]
    .flatMap((namespace) => testEnv.cluster.objects.list("Pod", namespace))
    .filter(({ spec, metadata }) => (spec as JsonObject).nodeName === node && !metadata.name.startsWith("node-agent"));

/** The node that runs a pod of payments, whose budget each test sets. */
function nodeOfPayments(testEnv: TestEnv): string {
  const pod = testEnv.cluster.objects.list("Pod", "shop").find(({ metadata }) => metadata.name.startsWith("payments-"));
  return String((pod?.spec as JsonObject | undefined)?.nodeName);
}

test("Guarantee (kubernetes): A drain evicts only the approved pods, each once, and waits for disruption budgets", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(testEnv);
  allows(testEnv, "100%");
  const card = await requestChange(testEnv, ana, `drain ${node} because of the kernel update`);
  const approved = podsOn(testEnv, node).map(({ metadata }) => metadata.name);
  const came = { name: "came-later", namespace: "data" };
  testEnv.cluster.objects.put({
    apiVersion: "v1",
    kind: "Pod",
    metadata: came,
    spec: { nodeName: node, containers: [{ name: "app", image: "app:v1" }] },
  });
  // The first eviction lands, and nobody hears the answer.
  faultOnce(testEnv.cluster, isEviction, { dropReplyAfterEffect: true });
  await approve(testEnv, ben, card);
  const blocked = /[Ww]aiting to evict payments-[^:]*: The disruption budget payments needs \d healthy pods and has \d/;
  await testEnv.slack.waitUntil(
    () => (blocked.test(JSON.stringify(testEnv.slack.messages(card.channel))) ? true : undefined),
    "the budget's name on the card",
    60_000,
  );
  assert.match(
    await waitForCardText(testEnv, card, /./),
    /✓ Cordon the node\n● Evict \d+ pods.*\n○ Wait until the pods are gone/,
  );
  allows(testEnv, 1);
  const said = await waitForCardText(testEnv, card, /is done and verified/);
  assert.match(
    said,
    new RegExp(`${node} is drained: ${approved.length} pods are gone\\..*not evicted: data/came-later`),
  );
  assert.deepEqual(
    podsOn(testEnv, node).map(({ metadata }) => metadata.name),
    ["came-later"],
  );
  const evicted = writesOf(testEnv.cluster).filter((entry) => isEviction(entry) && entry.code !== 429);
  assert.deepEqual(evicted.map(({ path }) => path.split("/").at(-2)).toSorted(), approved.toSorted());
  const [first] = writesOf(testEnv.cluster);
  assert.equal(first?.path, `/api/v1/nodes/${node}`);
});

test("a halt ends a drain between two evictions, and the card says how far it came, also in basic blocks", async (t) => {
  const testEnv = await startTestEnv(t, { config: (text) => `${oneApproval(text)}slackBlocks: basic\n` });
  await testEnv.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(testEnv);
  allows(testEnv, "100%");
  const card = await requestChange(testEnv, ana, `drain ${node}`);
  await approve(testEnv, ben, card);
  const waits = () => /aiting to evict payments-/.test(JSON.stringify(testEnv.slack.messages(card.channel)));
  await testEnv.slack.waitUntil(() => (waits() ? true : undefined), "it waits for the budget", 60_000);
  assert.match(await waitForCardText(testEnv, card, /./), /✅ Cordon the node/);
  await sendCommand(testEnv, ana, "halt because we look at something");
  const said = await waitForCardText(testEnv, card, /failed/);
  assert.match(said, /\d of \d changes were written, \d were not\./);
  assert.match(said, /All changes are halted/);
  assert.doesNotMatch(said, /is being sent/);
  assert.ok(podsOn(testEnv, node).some(({ metadata }) => metadata.name.startsWith("payments-")));
});

test("a bot that is restarted in the middle looks first, evicts the rest, and nobody twice", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const clock = fastClock(4);
  await testEnv.startBot({ clock });
  const node = nodeOfPayments(testEnv);
  allows(testEnv, "100%");
  const card = await requestChange(testEnv, ana, `drain ${node}`);
  const approved = podsOn(testEnv, node).map(({ metadata }) => metadata.name);
  await approve(testEnv, ben, card);
  const waits = () => /aiting to evict payments-/.test(JSON.stringify(testEnv.slack.messages(card.channel)));
  await testEnv.slack.waitUntil(() => (waits() ? true : undefined), "it waits for the budget", 60_000);
  await testEnv.stopBot();
  allows(testEnv, 1);
  await testEnv.startBot({ clock });
  await waitForCardText(testEnv, card, /is done and verified/);
  const evicted = writesOf(testEnv.cluster).filter((entry) => isEviction(entry) && entry.code !== 429);
  assert.deepEqual(evicted.map(({ path }) => path.split("/").at(-2)).toSorted(), approved.toSorted());
});

const rbac = "rbac.authorization.k8s.io";
const bound = (role: string) => ({
  apiVersion: `${rbac}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: `all-${role}` },
  roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
  subjects: [{ apiGroup: rbac, kind: "Group", name: "oidc:readers" }],
});

test("whoever may only look drains a node with the rights that the approval gives", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: oneApproval, rbac: ["--cluster-scoped"] });
  const { objects } = testEnv.cluster;
  objects.put({
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "see-nodes" },
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] }],
  });
  for (const role of ["see-nodes", "view"]) objects.put(bound(role));
  await testEnv.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(testEnv);
  allows(testEnv, 1);
  const card = await requestChange(testEnv, ana, `drain ${node}`);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.deepEqual(podsOn(testEnv, node), []);
  const groups = writesOf(testEnv.cluster)
    .filter(isEviction)
    .map(({ impersonated }) => impersonated?.groups.find((group) => group.startsWith("countersign:approved:")));
  assert.deepEqual([...new Set(groups)], ["countersign:approved:drain"]);
});

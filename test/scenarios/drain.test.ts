// Tests that a drain evicts each approved pod once, despite budgets, connection faults and concurrent changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { fastClock } from "../support/fast-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { faultOnce } from "../support/scenario-steps.ts";
import { approve, requestChange, waitForCardText, oneApproval, sendCommand } from "../support/chat.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

const budget = { kind: "PodDisruptionBudget", namespace: "shop", name: "payments" };
const allows = (town: TestEnv, minAvailable: string | number) =>
  town.cluster.objects.edit(budget, { spec: { minAvailable } });

const isEviction = ({ path, query }: RequestEntry): boolean => path.endsWith("/eviction") && !query.has("dryRun");

const podsOn = (town: TestEnv, node: string) =>
  ["shop", "data", "monitoring"]
    .flatMap((namespace) => town.cluster.objects.list("Pod", namespace))
    .filter(({ spec, metadata }) => (spec as JsonObject).nodeName === node && !metadata.name.startsWith("node-agent"));

/** The node that runs a pod of payments, whose budget each test sets. */
function nodeOfPayments(town: TestEnv): string {
  const pod = town.cluster.objects.list("Pod", "shop").find(({ metadata }) => metadata.name.startsWith("payments-"));
  return String((pod?.spec as JsonObject | undefined)?.nodeName);
}

test("Guarantee (kubernetes): A drain evicts only the approved pods, each once, and waits for disruption budgets", async (t) => {
  const town = await startTestEnv(t, { config: oneApproval });
  await town.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(town);
  allows(town, "100%");
  const card = await requestChange(town, ana, `drain ${node} because of the kernel update`);
  const approved = podsOn(town, node).map(({ metadata }) => metadata.name);
  const came = { name: "came-later", namespace: "data" };
  town.cluster.objects.put({
    ...{ apiVersion: "v1", kind: "Pod", metadata: came },
    spec: { nodeName: node, containers: [{ name: "app", image: "app:v1" }] },
  });
  // The first eviction lands, and nobody hears the answer.
  faultOnce(town.cluster, isEviction, { dropReplyAfterEffect: true });
  await approve(town, ben, card);
  const blocked = /[Ww]aiting to evict payments-[^:]*: The disruption budget payments needs \d healthy pods and has \d/;
  await town.slack.waitUntil(
    () => (blocked.test(JSON.stringify(town.slack.messages(card.channel))) ? true : undefined),
    "the budget's name on the card",
    60_000,
  );
  allows(town, 1);
  const said = await waitForCardText(town, card, /is done and verified/);
  assert.match(
    said,
    new RegExp(`${node} is drained: ${approved.length} pods are gone\\..*not evicted: data/came-later`),
  );
  assert.deepEqual(
    podsOn(town, node).map(({ metadata }) => metadata.name),
    ["came-later"],
  );
  const evicted = writesOf(town.cluster).filter((entry) => isEviction(entry) && entry.code !== 429);
  assert.deepEqual(evicted.map(({ path }) => path.split("/").at(-2)).toSorted(), approved.toSorted());
  const [first] = writesOf(town.cluster);
  assert.equal(first?.path, `/api/v1/nodes/${node}`);
});

test("a halt ends a drain between two evictions, and the card says how far it came", async (t) => {
  const town = await startTestEnv(t, { config: oneApproval });
  await town.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(town);
  allows(town, "100%");
  const card = await requestChange(town, ana, `drain ${node}`);
  await approve(town, ben, card);
  const waits = () => /aiting to evict payments-/.test(JSON.stringify(town.slack.messages(card.channel)));
  await town.slack.waitUntil(() => (waits() ? true : undefined), "it waits for the budget", 60_000);
  await sendCommand(town, ana, "halt because we look at something");
  const said = await waitForCardText(town, card, /failed/);
  assert.match(said, /\d of \d changes were written, \d were not\./);
  assert.match(said, /All changes are halted/);
  assert.doesNotMatch(said, /is being sent/);
  assert.ok(podsOn(town, node).some(({ metadata }) => metadata.name.startsWith("payments-")));
});

test("a bot that is restarted in the middle looks first, evicts the rest, and nobody twice", async (t) => {
  const town = await startTestEnv(t, { config: oneApproval });
  const clock = fastClock(4);
  await town.startBot({ clock });
  const node = nodeOfPayments(town);
  allows(town, "100%");
  const card = await requestChange(town, ana, `drain ${node}`);
  const approved = podsOn(town, node).map(({ metadata }) => metadata.name);
  await approve(town, ben, card);
  const waits = () => /aiting to evict payments-/.test(JSON.stringify(town.slack.messages(card.channel)));
  await town.slack.waitUntil(() => (waits() ? true : undefined), "it waits for the budget", 60_000);
  await town.stopBot();
  allows(town, 1);
  await town.startBot({ clock });
  await waitForCardText(town, card, /is done and verified/);
  const evicted = writesOf(town.cluster).filter((entry) => isEviction(entry) && entry.code !== 429);
  assert.deepEqual(evicted.map(({ path }) => path.split("/").at(-2)).toSorted(), approved.toSorted());
});

const rbac = "rbac.authorization.k8s.io";
const bound = (role: string) => ({
  ...{ apiVersion: `${rbac}/v1`, kind: "ClusterRoleBinding", metadata: { name: `all-${role}` } },
  roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
  subjects: [{ apiGroup: rbac, kind: "Group", name: "oidc:readers" }],
});

test("whoever may only look drains a node with the rights that the approval gives", async (t) => {
  const town = await startLinkedTestEnv(t, { config: oneApproval, rbac: ["--cluster-scoped"] });
  const { objects } = town.cluster;
  objects.put({
    ...{ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata: { name: "see-nodes" } },
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] }],
  });
  for (const role of ["see-nodes", "view"]) objects.put(bound(role));
  await town.startBot({ clock: fastClock(4) });
  const node = nodeOfPayments(town);
  allows(town, 1);
  const card = await requestChange(town, ana, `drain ${node}`);
  await approve(town, ben, card);
  await waitForCardText(town, card, /is done and verified/);
  assert.deepEqual(podsOn(town, node), []);
  const groups = writesOf(town.cluster)
    .filter(isEviction)
    .map(({ impersonated }) => impersonated?.groups.find((group) => group.startsWith("countersign:approved:")));
  assert.deepEqual([...new Set(groups)], ["countersign:approved:drain"]);
});

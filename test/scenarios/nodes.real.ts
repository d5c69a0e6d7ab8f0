// Tests draining a node, running a CronJob and describing both on a real API server with real evictions.
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { ana, type BotEnv, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "drained";
const node = "node-spare";

let cluster: TestCluster;
let place: BotEnv;
const cleanUp: (() => Promise<void>)[] = [];
before(async () => {
  cluster = await startTestCluster();
  await createNamespace(cluster, namespace);
  await admin(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-");
  await admin("", "-n", namespace, "rollout", "status", "deployment/web", "--timeout=60s");
  place = await startBotEnv(
    { after: (work) => void cleanUp.push(work) },
    {
      directory: mkdtempSync(join(tmpdir(), "countersign-real-")),
      config: oneApproval,
      kubeconfig: cluster.kubeconfig("countersign"),
      context: cluster.name,
    },
  );
  await place.startBot();
});
after(async () => {
  for (const work of cleanUp) await work();
  await cluster.kubectl("admin", "delete", "node", node);
  await cluster.kubectl("admin", "delete", "namespace", namespace, "--wait=false");
  await cluster.stop();
});

const admin = (input: string, ...args: readonly string[]) => output(cluster.kubectlWithInput("admin", input, ...args));

/** Only pods that ask for it come to this node, so that it disturbs no other test. */
const only = { nodeSelector: { spare: "yes" }, tolerations: [{ key: "spare", operator: "Exists" }] };
const app = { matchLabels: { app: "web" } };
const containers = [{ name: "web", image: "registry.test/web:v1", resources: { requests: { cpu: "100m" } } }];
const budget = (name: string, minAvailable: number) => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name, namespace },
  spec: { minAvailable, selector: app },
});
const items = [
  {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: node, labels: { spare: "yes" } },
    spec: { taints: [{ key: "spare", value: "yes", effect: "NoSchedule" }] },
  },
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", namespace },
    spec: {
      replicas: 2,
      selector: app,
      template: { metadata: { labels: { app: "web" } }, spec: { ...only, containers } },
    },
  },
  budget("web", 1),
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "nightly", namespace },
    spec: {
      schedule: "0 3 * * *",
      jobTemplate: { spec: { template: { spec: { restartPolicy: "Never", containers } } } },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web", namespace },
    spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
  },
  { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "team", namespace }, spec: { hard: { pods: "20" } } },
];

const podsThere = async (): Promise<readonly string[]> => {
  const names = await admin(
    "",
    "-n",
    namespace,
    "get",
    "pods",
    "--field-selector",
    `spec.nodeName=${node}`,
    "-o",
    "name",
  );
  return names.split("\n").filter((name) => name !== "");
};

test("what people look at most is told of a real cluster's objects", async () => {
  const said = await sendCommand(place, ana, `describe node/${node}`);
  assert.match(said, /Ready[\s\S]*spare=yes:NoSchedule[\s\S]*200m/);
  await until({ what: "both endpoints", withinMs: 30_000, everyMs: 1_000 }, async () => {
    assert.match(
      await sendCommand(place, ana, `describe ${namespace}/svc/web`),
      /Endpoints: 2 ready[\s\S]*app=web \(2 pods\)/,
    );
    return true;
  });
  await until({ what: "the quota's use", withinMs: 20_000 }, async () =>
    /pods[\s\S]*2[\s\S]*20[\s\S]*10%/.test(await sendCommand(place, ana, `describe ${namespace}/quota/team`))
      ? true
      : undefined,
  );
  assert.match(await sendCommand(place, ana, `who-can create pods/exec -n ${namespace}`), /Group system:masters/);
});

test("a pod with two budgets can't be evicted, and planning a drain evicts nobody", async () => {
  await admin(JSON.stringify(budget("twin", 0)), "apply", "-f", "-");
  assert.match(await sendCommand(place, ana, `drain ${node}`), /it has two PodDisruptionBudgets, twin and web/);
  await admin("", "-n", namespace, "delete", "pdb", "twin");
  assert.match(await sendCommand(place, ana, `drain ${node} --dry-run`), /evict 2 pods/);
  assert.equal((await podsThere()).length, 2);
});

test("a drain waits for the budget that the API server names, then empties the node", async () => {
  const card = await requestChange(place, ana, `drain ${node} because of the kernel update`);
  await approve(place, ben, card);
  const now = () => place.slack.messages(card.channel).map(messageText).join("\n");
  await place.slack.waitUntil(
    () => (/aiting to evict web-\S+ The disruption budget web needs 1 healthy/.test(now()) ? true : undefined),
    "the budget's name on the card",
    60_000,
  );
  assert.equal((await podsThere()).length, 1);
  await admin("", "-n", namespace, "patch", "pdb", "web", "--type=merge", "-p", '{"spec":{"minAvailable":0}}');
  assert.match(
    await waitForCardText(place, card, /is done and verified/),
    new RegExp(`${node} is drained: 2 pods are gone`),
  );
  assert.deepEqual(await podsThere(), []);
  assert.match(await admin("", "get", "node", node), /SchedulingDisabled/);
});

test("a CronJob's job is made as kubectl makes it, and its success is told", async () => {
  const card = await requestChange(place, ana, `run ${namespace}/cronjob/nightly`);
  await approve(place, ben, card);
  const name = `nightly-${idOf(card)}`;
  assert.match(await waitForCardText(place, card, /is done and verified/), new RegExp(`Job ${name} succeeded`));
  const metaOf = async (job: string) => {
    const { metadata } = JSON.parse(await admin("", "-n", namespace, "get", "job", job, "-o", "json"));
    const { "countersign.dev/request": _request, ...annotations } = metadata.annotations;
    return { annotations, ownerReferences: metadata.ownerReferences };
  };
  await admin("", "-n", namespace, "create", "job", "by-kubectl", "--from=cronjob/nightly");
  assert.deepEqual(await metaOf(name), await metaOf("by-kubectl"));
});

// Tests that the result of a manifest is that of its Jobs, pods, rollouts and Services.
// The bot has only the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { applySteps, goodImage, hasEnded, job, pod, service } from "../support/applied.ts";
import { messageText, oneApproval } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { configMap, user } from "../support/config-maps.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, faultOnce, holdDuring } from "../support/scenario-steps.ts";
import { ana } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const [crashing, missing] = ["registry.example/web:crashes", "registry.example/web:missing"];
const kinds = "deployments.apps,replicasets.apps,rollouts.argoproj.io,configmaps,pods,services,jobs.batch";
const testEnv = await startLinkedTestEnv(
  { after },
  {
    config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`,
    imageTrouble: { [crashing]: "crash", [missing]: "missing" },
    crashBackOffMs: 50,
    rbac: ["--kinds", kinds],
  },
);
const { cluster, slack } = testEnv;
const clock = new JumpClock();
const startBot = () => testEnv.startBot({ clock, pace: noRateLimit, minUptimeMs: 200 });
const { start, apply } = applySteps(testEnv);
const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "rollouts" } };
const readsRollouts = [
  {
    ...rbac,
    kind: "ClusterRole",
    rules: [{ apiGroups: ["argoproj.io"], resources: ["rollouts"], verbs: ["get", "list", "watch"] }],
  },
  {
    ...rbac,
    kind: "ClusterRoleBinding",
    roleRef: { kind: "ClusterRole", name: "rollouts" },
    subjects: [{ kind: "Group", name: "oidc:readers" }],
  },
];
before(async () => {
  cluster.objects.put(rolloutDefinition);
  for (const object of readsRollouts) cluster.objects.put(object);
  await startBot();
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

const workload = (name: string, image = goodImage, options = {}) => user(name, { container: { image } }, options);
const isGone = (name: string) => cluster.objects.get({ kind: "Job", namespace: "shop", name }) === undefined;

test("Guarantee (execution): A manifest whose Job fails is a failed request, which says why and where the log is", async () => {
  const card = await start([job("migrate", crashing)]);
  const why =
    /Job migrate failed: .*backoff limit\. Its container main exited with code 1\. Its log: .*logs production:shop\/job\/migrate/s;
  assert.match(await cardSaying(testEnv, card, /failed \(r-/), why);

  const isMention = (message) => /failed/.test(message.text) && JSON.stringify(message.blocks).includes(ana);
  const mention = await slack.waitUntil(() => slack.messages("#general").find(isMention), "the mention");
  assert.match(messageText(mention), why);
});

test("a Job that succeeds is verified, and a failed one runs again", async () => {
  assert.match(await apply([job("seed")]), /Done and verified.*Job seed succeeded/s);

  const failed = job("migrate", crashing);
  const labelled = { ...failed, metadata: { ...failed.metadata, labels: { team: "shop" } } };
  assert.match(await apply([labelled]), /Failed\. Job migrate failed.*It is deleted with its logs/);
});

test("a suspended Job is not waited for, until a manifest resumes it", async () => {
  const suspended = await apply([job("later", goodImage, { suspend: true })]);
  assert.match(suspended, /Job later is suspended, so the bot did not wait for it/);
  assert.doesNotMatch(suspended, /verified/);

  assert.match(await apply([job("later", goodImage, { suspend: false })]), /Done and verified.*Job later succeeded/s);
});

for (const [name, image, result] of [
  ["brief", goodImage, /Done and verified.*Job brief succeeded\. The cluster deletes it with its log at once/s],
  ["brief-bad", crashing, /Failed.*Job brief-bad failed/s],
] as const)
  test(`the Job ${name} is judged by its end, although the cluster deleted it before the watch began`, async () => {
    const isFirstLook = ({ query }) => query.get("fieldSelector") === `metadata.name=${name}`;
    const held = holdDuring({ cluster, clock }, isFirstLook, () => waitFor("its deletion", () => isGone(name)));
    assert.match(await apply([job(name, image, { ttlSecondsAfterFinished: 0 })]), result);
    await held;
  });

test("the end of a deleted Job is remembered, also when the cluster no longer has its states", async () => {
  const card = await start([job("kept", goodImage, { ttlSecondsAfterFinished: 0 }), workload("slow", missing)]);
  await waitFor("its end", () => isGone("kept"));
  await testEnv.idle();
  await testEnv.stopBot();

  const isReplay = ({ query }) => query.has("watch") && query.get("fieldSelector") === "metadata.name=kept";
  faultOnce(cluster, isReplay, { status: 410 });
  cluster.objects.delete({ kind: "Deployment", namespace: "shop", name: "slow" });
  await startBot();
  assert.match(
    await cardSaying(testEnv, card, hasEnded),
    /Deployment slow was deleted\. Of the rest, 1 Job succeeded\./,
  );
});

test("a Job that is gone without a trace is not confirmed", async () => {
  const isFor = ({ query }) => query.get("fieldSelector") === "metadata.name=lost";
  faultOnce(cluster, (entry) => isFor(entry) && entry.query.has("watch"), { status: 410 });
  const held = holdDuring({ cluster, clock }, isFor, () => waitFor("its deletion", () => isGone("lost")));
  const result = await apply([job("lost", goodImage, { ttlSecondsAfterFinished: 0 })]);
  assert.match(result, /Not confirmed: Job lost is gone, and the bot did not see how it ended/);
  await held;
});

test("of 30 objects, the failure comes first, ends the wait, and the rest is counted", async () => {
  const maps = Array.from({ length: 28 }, (_, index) => configMap(`part-${index}`, { a: "1" }));
  const result = await apply([...maps, workload("stuck", missing), job("schema", crashing)]);
  assert.match(
    result,
    /Failed\.? Job schema failed: [^\n]*schema\W* Written, and no longer watched: Deployment stuck\. Of the rest, 28 objects are as written\./,
  );
});

test("the result of a manifest that went well is counted", async () => {
  const names = ["a", "b", "c", "d"].map((letter) => `site-${letter}`);
  const result = await apply([...names.flatMap((name) => [workload(name), service(name, name)]), job("fill")]);
  assert.match(result, /Done and verified\.? 1 Job succeeded, 4 workloads rolled out and 4 objects are as written\./);
  assert.match(result, /The endpoints of 4 Services are as they should be\./);

  const next = await apply([...names.map((name) => workload(name, "registry.example/web:v2")), service("more", null)]);
  assert.match(next, /4 workloads rolled out and 1 object is as written\./);
});

test("a pod is verified once it stays ready or has succeeded, and fails with its container", async () => {
  assert.match(await apply([pod("tool")]), /Done and verified.*Pod tool is ready\. New pods .* stayed up/s);
  assert.match(await apply([pod("once", goodImage, "Never")]), /Done and verified.*Pod once succeeded/s);
  assert.match(await apply([pod("bad", crashing, "Never")]), /Pod bad failed: container main exited with code 1/);
  assert.match(await apply([pod("loop", crashing)]), /Failed.*Pod loop keeps? exiting/s);
});

test("a bare ReplicaSet is verified by its pods, and its new template is not", async () => {
  const replicaSet = (name: string, image: string) => workload(name, image, { kind: "ReplicaSet" });
  assert.match(await apply([replicaSet("bare", goodImage)]), /Done and verified.*1 of 1 replicas are ready/s);
  assert.doesNotMatch(await apply([replicaSet("bare", crashing)]), /verified/);
  assert.match(await apply([replicaSet("bare-bad", crashing)]), /Failed.*ReplicaSet bare-bad keep exiting/s);
});

test("an Argo Rollout is verified once it is rolled out", async () => {
  const result = await apply([workload("argo", goodImage, { kind: "Rollout" })]);
  assert.match(result, /Done and verified\.? Rollout argo: Fully rolled out/);
});

test("Guarantee (execution): A new Service that should have endpoints and has none is not verified", async () => {
  const typo = await apply([workload("front"), service("front", "fornt")]);
  assert.match(typo, /Not confirmed: Service front has no endpoints: its selector app=fornt matches no pod/);

  const port = await apply([service("front-admin", "front", { ports: [{ port: 80, targetPort: "admin" }] })]);
  assert.match(port, /Not confirmed: Service front-admin has no endpoints: none of its pods has the port/);
});

test("a Service that comes before its workload is done at once, and not verified", async () => {
  const result = await apply([service("early", "early")]);
  assert.match(result, /Done\.? Service early has no endpoints: .* Unless its workload is yet to come/);
  assert.doesNotMatch(result, /verified/);
});

test("a Service needs no endpoints without a selector, with an external name, or for zero replicas", async () => {
  const result = await apply([
    service("manual", null),
    service("outside", "nobody", { type: "ExternalName", externalName: "db.example" }),
    service("headless", "front", { clusterIP: "None" }),
    service("idle", "idle"),
    workload("idle", goodImage, { spec: { replicas: 0 } }),
  ]);
  assert.match(result, /Done and verified.*Service headless has 1 ready endpoint\./s);
  assert.match(result, /Service idle has no endpoints, since Deployment idle is to run no pod now\./);
});

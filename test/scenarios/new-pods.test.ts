// Tests which workloads a change is checked by, and that pods without a readiness probe must stay up.
// The bot has only the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { appRights } from "../../demo/gitops/seed.ts";
import { seedApps } from "../../demo/gitops/start.ts";
import { numberAt } from "../../src/core/json/json.ts";
import { approve, oneApproval, waitForCardText } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { byEnv, byEnvFrom, byVolume, configMap, user } from "../support/config-maps.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { errorsOf, shop } from "../support/scenario-steps.ts";
import { ana, ben, withStore } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const crashing = "registry.example/web:crashes";
const kinds = "deployments.apps,configmaps,pods,jobs.batch,networkpolicies.networking.k8s.io";
const testEnv = await startLinkedTestEnv(
  { after },
  {
    config: (text) => `${oneApproval(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`,
    imageTrouble: { [crashing]: "crash" },
    crashBackOffMs: 50,
    rbac: ["--watch-apps", "--kinds", kinds],
  },
);
const { cluster, slack } = testEnv;
const clock = new JumpClock();
const { start, run } = timedSteps(testEnv, clock);
const startBot = (minUptimeMs = 200) => testEnv.startBot({ clock, pace: noRateLimit, minUptimeMs });
const stayedUp = /Done and verified.*\. New pods without a readiness probe stayed up for 0\.2 s\./s;
const uses = {
  vars: byEnvFrom("flags"),
  files: byVolume("flags"),
  other: byEnv("flags", "OTHER"),
  plain: byEnvFrom("texts"),
};

before(async () => {
  cluster.objects.put(configMap("flags", { MODE: "a", OTHER: "a" }));
  cluster.objects.put(configMap("texts", { OLD: "a" }));
  for (const [name, use] of Object.entries(uses)) cluster.objects.put(user(name, use));
  const isUp = (name: string) => numberAt(cluster.objects.get(shop(name)), 0, "status", "availableReplicas") > 0;
  await waitFor("the workloads", () => Object.keys(uses).every(isUp));
  await startBot();
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

async function apply(manifest) {
  const fileIds = [slack.as(ana).upload("all.yaml", JSON.stringify(manifest)).id];
  await slack.as(ana).say("#general", `<@${slack.botUser}> apply`, { fileIds });
  const card = await testEnv.card(({ text }) => /waits to be approved/.test(text));
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /is done|failed|not confirmed/), /is done/);
  return card;
}

function formatChecked({ afterChange }): string {
  const format = ({ object, keepsTemplate }) => `${object.name}${keepsTemplate ? " (same template)" : ""}`;
  return (afterChange?.workloads ?? []).map(format).toSorted().join(", ");
}

test("a scale up and set config wait for new pods, and say so", async () => {
  await cardSaying(testEnv, await start("scale shop/plain 2"), stayedUp);
  await cardSaying(testEnv, await start("set config flags OTHER=b"), stayedUp);
});

test("probed pods and a scale down cost no read of pods", async () => {
  for (const command of ["restart shop/payments", "scale shop/search 3", "scale shop/plain 1"]) {
    const earlier = cluster.requests().length;
    assert.doesNotMatch(await cardSaying(testEnv, await start(command), /Done and verified/), /stayed up/);
    const calls = cluster.requests().slice(earlier);
    const selector = `metadata.name=${command.split(/[ /]/)[2]}`;
    const lists = calls.filter(({ query }) => query.get("fieldSelector") === selector && !query.has("watch"));
    assert.equal(lists.length, 1, "only the goal's own list");
  }
});

test("Guarantee (execution): A change to a ConfigMap, a NetworkPolicy, an autoscaler or a pod is checked by the workloads that it reaches", async () => {
  const expected = new Map();
  expected.set(await run("set config flags MODE=b"), "files, vars");
  expected.set(await run("set config flags MODE=c --restart none"), "files (same template)");
  expected.set(await apply(configMap("texts", { NEW: "a" })), "plain");
  const metadata = { name: "other", namespace: "shop" };
  const spec = { podSelector: { matchLabels: { app: "other" } } };
  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata, spec };
  expected.set(await apply(policy), "other (same template)");
  const pod = cluster.objects.list("Pod", "shop").find((item) => item.metadata.labels?.app === "other");
  expected.set(await run(`delete shop/pod/${pod.metadata.name}`), "other (same template)");
  const bounds = { maxReplicas: 2, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "other" } };
  cluster.objects.put({ apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata, spec: bounds });
  expected.set(await run("autoscale shop/other --max 3"), "other (same template)");
  expected.set(await run("pause shop/other"), "");
  await testEnv.stopBot();
  const ids = [...expected.keys()].map(ownId);
  const stored = await withStore(testEnv.directory, ({ requests }) => Promise.all(ids.map((id) => requests.get(id))));
  await startBot();
  assert.deepEqual(stored.map(formatChecked), [...expected.values()]);
});

test("a sync waits for the new pods of its app", async (t) => {
  await testEnv.stopBot();
  const controllers = await startSampleControllers(cluster, seedApps(cluster, testEnv.directory), assert.ifError);
  t.after(controllers.stop);
  for (const object of appRights("oidc:readers", ["get", "list"])) cluster.objects.put(object);
  await startBot();
  const app = () => JSON.stringify(cluster.objects.get({ kind: "Application", namespace: "argocd", name: "website" }));
  await waitFor("the app", () => /^(?=.*"Healthy")(?=.*"Synced")/s.test(app()));
  await cardSaying(testEnv, await start("rollback marketing/deployment/website"), stayedUp);
});

test("Guarantee (execution): A change whose new pods have no readiness probe and keep exiting is never called verified", async () => {
  const card = await start(`set image shop/plain app=${crashing}`);
  const end = await waitForCardText(testEnv, card, /failed|verified/);
  assert.match(end, /New pods of Deployment plain keep exiting/);
});

test("the card states the wait, and the next process waits again", async () => {
  await testEnv.stopBot();
  await startBot(300_000);
  const card = await start("restart shop/vars");
  await cardSaying(testEnv, card, /must stay up for 300 s/);
  await testEnv.stopBot();
  await startBot();
  await cardSaying(testEnv, card, stayedUp);
});

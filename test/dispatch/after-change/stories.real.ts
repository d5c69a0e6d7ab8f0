// Plays the stories that have an HPA with the real controller and API server, and one of them through the whole bot.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { listAt, numberAt } from "../../../src/core/json/json.ts";
import type { KubeObject } from "../../../src/core/kube/kube.ts";
import { watchesUser } from "../../../src/kubernetes/rbac-watches.ts";
import { findManager } from "../../../src/kubernetes/writers.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../../cluster/test-cluster.ts";
import { until } from "../../cluster/until.ts";
import { approve, messageText, requestChange } from "../../support/chat.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../../support/test-env.ts";
import { cardSaying } from "../../support/undo-if-worse.ts";
import { toldIn, waitUntilTold, watchIn, watchingConfig } from "../../support/watched-changes.ts";
import type { Autoscaling } from "./stories/autoscaling.ts";
import { bad } from "./stories/bad.ts";
import { good } from "./stories/good.ts";
import { play } from "./stories/play.ts";

let cluster: TestCluster;
const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
before(async () => {
  cluster = await startTestCluster();
});
after(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** The Deployment `web` under an HPA. It has no metrics, so its bounds make it scale. */
async function autoscaled(namespace: string, replicas: number, owner: "applier" | "nobody") {
  const kubectl = (line: string) => output(cluster.kubectl("admin", "-n", namespace, ...line.split(" ")));
  const get = async (what: string): Promise<KubeObject> =>
    JSON.parse(await kubectl(`get ${what} -o json --show-managed-fields`));
  const apply = async (object: object): Promise<void> => {
    writeFileSync(join(directory, `${namespace}.json`), JSON.stringify(object));
    await kubectl(
      `apply --server-side --field-manager=kustomize-controller -f ${join(directory, `${namespace}.json`)}`,
    );
  };
  const hasSeen = (count: number, field: string) =>
    until({ what: `the HPA's ${field}`, withinMs: 90_000, everyMs: 1_000 }, async () =>
      numberAt(await get("hpa web"), 0, "status", field) === count ? true : undefined,
    );
  const bound = (minReplicas: number, maxReplicas: number): Promise<void> =>
    apply({
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name: "web" },
      spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, minReplicas, maxReplicas },
    });
  await createNamespace(cluster, namespace);
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "registry.test/web:v1" }] } };
  const spec = { selector: { matchLabels: labels }, template, ...(owner === "applier" && { replicas: 1 }) };
  await apply({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec });
  const scale = async (to: number, max = to): Promise<void> => {
    await bound(to, max);
    await hasSeen(to, "desiredReplicas");
  };
  await scale(replicas, 9);
  const scaleByHand = async (to: number): Promise<void> => {
    await kubectl(`scale deployment/web --replicas ${to}`);
    await hasSeen(to, "currentReplicas");
  };
  return { kubectl, get, scale, scaleByHand };
}

const stories = [...good, ...bad].filter(({ scaling }) => scaling !== undefined && scaling.by !== "keda");

test("the stories with an HPA end the same under the real one", { concurrency: 3 }, async (t) => {
  assert.ok(stories.length >= 8);
  const played = stories.map((story, index) =>
    t.test(story.name, async () => {
      const { at, to, by, isOwned } = story.scaling ?? assert.fail();
      const web = await autoscaled(`autoscaled-${index}`, story.replicas ?? 2, isOwned ? "applier" : "nobody");
      const seen = async (): Promise<Autoscaling> => {
        const [live, hpa, events] = await Promise.all(
          ["deployment web", "hpa web", "events --field-selector reason=SuccessfulRescale"].map(web.get),
        );
        assert.equal(findManager(live ?? {}, "replicas") !== null, isOwned);
        const managedFields = listAt(live, "metadata", "managedFields");
        return {
          managedFields,
          horizontalpodautoscalers: [hpa ?? {}],
          scaledobjects: [],
          events: listAt(events, "items") as KubeObject[],
        };
      };
      const [changedAt, earlier] = [Math.floor(Date.now() / 1_000) * 1_000, await seen()];
      await (by === "hpa" ? web.scale(to) : web.scaleByHand(to));
      const later = await seen();
      await play(story, { changedAt, autoscaling: async (second) => (second < at ? earlier : later) });
    }),
  );
  await Promise.all(played);
});

test("the HPA's scaling of replicas that nobody owns neither ends an undo nor is an outside change, and a person's is", async (t) => {
  const namespace = "autoscaled-bot";
  const web = await autoscaled(namespace, 2, "nobody");
  await web.kubectl(`create rolebinding watches --clusterrole view --user ${watchesUser}`);
  await web.kubectl("rollout status deployment/web --timeout=60s");
  const place = {
    directory: mkdtempSync(join(tmpdir(), "countersign-real-")),
    kubeconfig: cluster.kubeconfig("admin"),
  };
  const env = await startBotEnv(t, { ...place, context: cluster.name, config: watchingConfig });
  await env.startBot({ pace: noRateLimit });
  await watchIn(env, "#shop", `${namespace} --topics outside-changes`);
  const card = await requestChange(
    env,
    ana,
    `set image ${namespace}/web web=registry.test/web:v2-broken --undo-if-worse`,
  );
  await approve(env, ben, card);
  await cardSaying(env, card, /Stop watching/);
  await web.scale(4, 9);
  assert.doesNotMatch(
    await cardSaying(env, card, /Undone and verified|NOT undone|No undo/),
    /NOT undone|No undo|changed again/,
  );
  assert.match(JSON.stringify((await web.get("deployment web")).spec), /"replicas":4.*web:v1/);
  await web.scaleByHand(6);
  const told = messageText(await waitUntilTold(env, "#shop", /Deployment web was changed/));
  assert.match(told, /4 → 6.*names nobody for a scaling of replicas that no manager owns/s);
  assert.doesNotMatch(told, /times since/);
  assert.equal(toldIn(env, "#shop", /Outside change/).length, 1);
  assert.deepEqual(env.faults, []);
});

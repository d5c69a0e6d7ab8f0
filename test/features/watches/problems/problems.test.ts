// Tests the topic `problems` in the bot's own loop: what is posted, how often, and when it turns green.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { deployment } from "../../../diagnosis/exam/apps.ts";
import { ownedBy } from "../../../diagnosis/exam/exam.ts";
import { thing } from "../../../diagnosis/exam/objects.ts";
import { evicted, stuck, unready, up } from "../../../diagnosis/exam/pods.ts";
import { setOf } from "../../../diagnosis/exam/sets.ts";
import { healthy, play, playRelease, playRotation } from "./days.ts";
import * as scenes from "./scenes.ts";
import { type Posted, startWatching, type Watching, type WatchingOptions } from "./watching.ts";

async function start(t: TestContext, options?: WatchingOptions): Promise<Watching> {
  const watching = await startWatching(options);
  t.after(watching.stop);
  return watching;
}

const summaries = ({ posted }: Watching): readonly string[] => posted().map(({ versions }) => versions.at(-1)?.summary);
const textOf = (post?: Posted): string => JSON.stringify(post?.versions.at(-1)?.parts);
const isGreen = (summary: string): boolean => summary.startsWith("Over after");

function only(watching: Watching, says: RegExp): void {
  assert.equal(summaries(watching).length, 1, summaries(watching).join("\n"));
  assert.match(summaries(watching)[0], says);
}

const checkout = scenes.badRelease("shop/checkout");

test("Guarantee (watches): a crash loop is one message within 30 s, however it wavers, and across a restart", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  await play(watching, "app", checkout, { turns: 9, seconds: 15 });
  await watching.restart();
  await play(watching, "app", checkout, { turns: 3, seconds: 15, began });
  only(watching, /^shop\/checkout is failing: Revision 2 ends with exit code 1: .*PAYMENTS_URL is not set/);
  const [post] = watching.posted();
  assert.ok(post.at - began <= 5_000);
  assert.ok(!post.versions.some(({ summary }) => isGreen(summary)));
  assert.match(textOf(post), /"Roll back to 1","value":"rollback production:shop\/deployment\/checkout --to 1"/);
  assert.match(
    textOf(post),
    /"incident \\"shop\/checkout is failing\\" --on production:shop\/deployment\/checkout --public"/,
  );
  await play(watching, "app", healthy("shop/checkout"), { seconds: 6 });
  only(watching, /^Over after 3m: shop\/checkout: Revision 2/);
});

/** The Deployment with these releases after its first, each with its age. `pods` belong to the newest. */
function releasesOf(moment, later: readonly (readonly [string, number])[], pods, more = {}) {
  const releases = later.map(([tag, age]) => ({ image: `registry.acme.io/shop/checkout:${tag}`, age }));
  const all = [scenes.firstRelease("shop/checkout", moment), ...releases];
  return deployment({ place: "shop/checkout", replicas: 3, releases: all, pods, ...more });
}
const three = (pod) => [pod, pod, pod];
const besideFirst = (moment, releasesAgo: number) => [
  ...three({ state: up(moment.old), releasesAgo }),
  { state: scenes.crashLoop(moment), age: moment.since },
];
const underWay = { rollout: { state: "under way" } };

test("Guarantee (watches): a later release that fails is a new message with its own way back", async (t) => {
  const watching = await start(t);
  await play(watching, "app", (moment) => releasesOf(moment, [["v2", moment.since]], besideFirst(moment, 1), underWay));
  const third = (moment) =>
    releasesOf(
      moment,
      [
        ["v2", moment.since + 1],
        ["v3", moment.since],
      ],
      besideFirst(moment, 2),
      underWay,
    );
  await play(watching, "app", third, { turns: 4, seconds: 15 });
  assert.equal(watching.posted().length, 2, summaries(watching).join("\n"));
  assert.match(summaries(watching)[0], /^Replaced by a release that fails too: shop\/checkout: Revision 2/);
  assert.match(textOf(watching.posted()[1]), /Revision 3 ends.*"Roll back to 1"/);

  await play(watching, "app", healthy("shop/checkout"), { seconds: 1_200 });
  // As the controller leaves it when v2 is deployed again after a rollback, long after its ReplicaSet was made.
  const numbers = { 1: ["4", "1"], 2: ["5", "2"] };
  const again = (moment) =>
    releasesOf(moment, [["v2", moment.since + 22]], besideFirst(moment, 1), underWay).map((one) => {
      if (one.kind !== "ReplicaSet") return one;
      const [revision, history] = numbers[one.metadata.annotations["deployment.kubernetes.io/revision"]];
      const annotations = {
        "deployment.kubernetes.io/revision": revision,
        "deployment.kubernetes.io/revision-history": history,
      };
      return { ...one, metadata: { ...one.metadata, annotations } };
    });
  await play(watching, "app", again, { turns: 4, seconds: 15 });
  assert.deepEqual(summaries(watching).map(isGreen), [false, true, false], summaries(watching).join("\n"));
  assert.match(textOf(watching.posted()[2]), /Revision 5 ends.*"Roll back to 4"/);
});

test("a release whose pods are ready for a moment stays red, and turns green as soon as it is replaced", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  await play(watching, "app", checkout);
  const ready = (moment) => releasesOf(moment, [["v2", moment.since]], three({ state: up(0) }));
  await play(watching, "app", ready, { began, seconds: 15 });
  only(watching, /is failing/);
  await play(watching, "app", checkout, { began });
  await play(watching, "app", healthy("shop/checkout"), { seconds: 6 });
  only(watching, /^Over after/);
  assert.doesNotMatch(textOf(watching.posted()[0]), /times since/);
});

test("a container that is ready for a minute between its crashes stays red", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  const between = (moment) =>
    scenes.app("shop/cart", moment, { state: up(0, 5, { reason: "Error", exitCode: 1, minutes: 0 }) });
  for (let round = 0; round < 2; round += 1) {
    await play(watching, "app", (moment) => scenes.app("shop/cart", moment, { state: scenes.crashLoop(moment) }), {
      began,
    });
    await play(watching, "app", between, { began });
  }
  assert.ok(!watching.posted()[0].versions.some(({ summary }) => isGreen(summary)));
  await watching.pass(65);
  only(watching, /^Over after/);
});

test("Guarantee (watches): a dead node with 200 pods in ten namespaces is one message, also while they recover", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  await play(watching, "node", scenes.fullNode({ node: true, pods: true }), { seconds: 90 });
  only(watching, /^40 workloads are failing: node node-9 is not ready/);
  assert.match(textOf(watching.posted()[0]), /Affects team-0\/app-0, .* and 34 more\./);
  await play(watching, "node", scenes.fullNode({ node: false, pods: true }), { began, seconds: 300 });
  only(watching, /are failing: node node-9/);
  await play(watching, "node", scenes.fullNode({ node: false, pods: false }), { seconds: 30 });
  only(watching, /^Over after/);
});

test("one Secret, one database, one webhook or a lack of room behind several workloads is one message each", async (t) => {
  const watching = await start(t);
  const all = [
    scenes.missingSecret("stripe", ["billing/api", "billing/payouts"]),
    scenes.withDatabase("bank", { database: true, callers: true }),
    scenes.failingWebhook(["web/store", "edge/gateway"]),
    scenes.unscheduled("0/3 nodes are available: 3 Insufficient cpu.", ["a/one", "b/two"]),
  ];
  await play(watching, "all", (moment) => all.flatMap((scene) => scene(moment)), { seconds: 120 });
  const said = summaries(watching).join("\n");
  assert.equal(watching.posted().length, 4, said);
  assert.match(said, /^bank\/postgres is failing.*checkpoint record/m);
  for (const cause of ["Secret stripe", "webhook pods.guard", "can't get a node"])
    assert.match(said, new RegExp(`^2 workloads are failing.*${cause}`, "m"));
});

test("callers that still fail long after their database is back get messages of their own", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  await play(watching, "bank", scenes.withDatabase("bank", { database: true, callers: true }));
  await play(watching, "bank", scenes.withDatabase("bank", { database: false, callers: true }), {
    began,
    seconds: 300,
  });
  only(watching, /^bank\/postgres is failing/);
  await watching.pass(120);
  assert.deepEqual(summaries(watching).map(isGreen), [true, false, false, false]);
});

test("a cause that is refined updates its message", async (t) => {
  const watching = await start(t);
  const began = watching.now();
  const creating = (moment) =>
    scenes.app("shop/api", moment, { state: stuck(moment.since, "ContainerCreating"), age: moment.since });
  await play(watching, "app", creating, { seconds: 240 });
  assert.deepEqual(summaries(watching), []);
  await watching.pass(120);
  only(watching, /0 of 3 pods are ready/);
  await play(watching, "app", scenes.missingSecret("stripe", ["shop/api"]), { began });
  only(watching, /the Secret stripe does not exist/);
});

test("problems without an unhealthy pod are posted: a quota, a deadline, a degraded Rollout", async (t) => {
  const watching = await start(t, {
    watches: { "#ops": [{}], "#ranking": [{ namespace: "c", workload: "deployment/ranking" }] },
  });
  const rollout = thing("argoproj.io/v1alpha1", "Rollout", "c/ranking-rollout", 100, {
    metadata: { generation: 1 },
    spec: { replicas: 0, workloadRef: { apiVersion: "apps/v1", kind: "Deployment", name: "ranking" } },
    status: { phase: "Degraded", observedGeneration: "1", message: "RolloutAborted: metric errors failed" },
  });
  const all = (moment) => [
    ...scenes.fullQuota(["a/offers"])(moment),
    ...scenes.released("b/late", { ...moment, since: 11 }, null),
    ...deployment({ place: "c/ranking", replicas: 0, releases: [scenes.firstRelease("c/ranking", moment)], pods: [] }),
    rollout,
  ];
  await play(watching, "all", all);
  const said = watching.posted().map(({ channel, versions }) => `${channel} ${versions.at(-1).summary}`);
  assert.equal(said.length, 4, said.join("\n"));
  for (const wanted of [
    /#ops a\/offers.*quota team/,
    /#ops b\/late.*does not come up/,
    /#ops.*is degraded/,
    /#ranking.*is degraded/,
  ])
    assert.match(said.join("\n"), wanted);
});

test("Guarantee (watches): a slow but healthy release, a drain and a new node raise no problem", async (t) => {
  const watching = await start(t);
  await playRelease(watching, "shop/checkout", 1, 100);
  await playRotation(watching, 1);
  const restartsOnce = (moment) =>
    scenes.released("shop/cart", moment, unready(0, 1, { reason: "Error", exitCode: 1, minutes: 0 }));
  await play(watching, "once", restartsOnce, { seconds: 25 });
  await play(watching, "once", healthy("shop/cart"));
  assert.deepEqual(summaries(watching), []);
});

test("the pods of Jobs raise no problem, and an evicted pod that stays does not keep one open", async (t) => {
  const watching = await start(t);
  const ofJob = (moment) =>
    setOf("StatefulSet", {
      place: "data/load",
      replicas: 1,
      releases: [{ image: "load", age: 1 }],
      pods: [{ state: scenes.crashLoop(moment) }],
    })
      .filter(({ kind }) => kind === "Pod")
      .map((pod) => ({
        ...pod,
        metadata: { ...pod.metadata, ownerReferences: ownedBy("batch/v1", "Job", "data/load") },
      }));
  await play(watching, "job", ofJob);
  assert.deepEqual(watching.diagnosed, []);
  await play(watching, "app", checkout);
  const pods = (moment) =>
    [0, 1, 2]
      .map(() => ({ state: up(moment.old) }))
      .concat({ state: evicted(30, "The node was low on resource: memory.") });
  await play(watching, "app", (moment) =>
    deployment({
      place: "shop/checkout",
      replicas: 3,
      releases: [scenes.firstRelease("shop/checkout", moment)],
      pods: pods(moment),
    }),
  );
  only(watching, /^Over after .*shop\/checkout/);
});

test("Guarantee (watches): a problem does not turn green while the bot's view of the cluster is out of date", async (t) => {
  const watching = await start(t);
  await play(watching, "app", scenes.missingSecret("stripe", ["shop/checkout"]));
  await play(watching, "app", healthy("shop/checkout"), { seconds: 5 });
  watching.cluster.faults.order({ verb: "watch" }, { status: 503, times: 1e6 });
  watching.cluster.watchers.dropAll();
  await watching.pass(180);
  only(watching, /is failing/);
  watching.cluster.faults.clear();
  await watching.pass(120);
  only(watching, /^Over after/);
});

test("a watch by name or label hears only of its own workloads", async (t) => {
  const watches = {
    "#name": [{ namespace: "shop", workload: "deployment/checkout" }],
    "#label": [{ selector: "app.kubernetes.io/name=catalog" }],
    "#caller": [{ namespace: "bank", workload: "deployment/api" }],
    "#other": [{ namespace: "other" }],
  };
  const watching = await start(t, { watches });
  await play(watching, "all", (moment) => [...checkout(moment), ...scenes.missingImage("shop/catalog")(moment)]);
  assert.deepEqual(
    watching.posted().map(({ channel, versions }) => `${channel} ${versions.at(-1).summary.split(" ")[0]}`),
    ["#name shop/checkout", "#label shop/catalog"],
  );
  await play(watching, "bank", scenes.withDatabase("bank", { database: true, callers: true }));
  assert.match(
    summaries(watching).slice(2).join("\n"),
    /^bank\/api is failing: In bank\/postgres: .*checkpoint record$/,
  );
});

test("Guarantee (watches): channels share a diagnosis, and a problem that lasts is diagnosed ever more rarely", async (t) => {
  const channels = Array.from({ length: 10 }, (_, index) => [`#team-${index}`, [{ namespace: "shop" }]]);
  const watching = await start(t, { watches: Object.fromEntries(channels) });
  const began = watching.now();
  await play(watching, "app", checkout, { seconds: 20 });
  assert.equal(watching.posted().length, 10);
  assert.deepEqual(watching.diagnosed, ["diagnose production:shop/deployment/checkout"]);
  await play(watching, "app", checkout, { began, turns: 7, seconds: 540 });
  const inFirstHour = watching.diagnosed.length;
  await play(watching, "app", checkout, { began, turns: 7, seconds: 540 });
  assert.ok(inFirstHour <= 12 && watching.diagnosed.length <= inFirstHour + 1, watching.diagnosed.join("\n"));
  await play(watching, "app", healthy("shop/checkout"), { seconds: 30 });
  const checks = watching.checks();
  await play(watching, "other", healthy("shop/cart"), { seconds: 600 });
  assert.equal(watching.checks(), checks);
});

test("a second failing workload has the namespace diagnosed, and the first keeps its message", async (t) => {
  const watching = await start(t, { watches: { "#team": [{ namespace: "shop" }] } });
  const began = watching.now();
  await play(watching, "app", checkout, { turns: 12, seconds: 540 });
  await play(watching, "other", scenes.missingImage("shop/catalog"), { seconds: 20 });
  assert.equal(watching.diagnosed.at(-1), "diagnose production:shop/");

  await play(watching, "other", healthy("shop/catalog"), { seconds: 30 });
  await play(watching, "app", checkout, { began, turns: 3, seconds: 540 });
  // No diagnosis is due by its age, but the workload's own is older than what the message shows.
  assert.equal(watching.diagnosed.at(-1), "diagnose production:shop/deployment/checkout");
  assert.deepEqual(summaries(watching).map(isGreen), [false, true]);
  assert.ok(!watching.posted()[0].versions.some(({ summary }) => isGreen(summary)));
});

test("Guarantee (watches): a problem quotes no log that the policy denies to the account", async (t) => {
  const watching = await start(t, { rules: [{ name: "no-logs", when: { verbs: "logs" }, deny: "They are private." }] });
  await play(watching, "app", checkout);
  only(watching, /^shop\/checkout is failing: Revision 2 ends with exit code 1$/);
  assert.doesNotMatch(JSON.stringify(watching.posted()), /PAYMENTS_URL/);
});

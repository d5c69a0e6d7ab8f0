// Tests the topic `releases` on a whole bot. Each test has a namespace of its own, so they run side by side.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { migrated, releaseOf, rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { deployment, namespace, podTemplate, statefulSet } from "../../demo/cluster/seed/workload.ts";
import { argoRound } from "../../demo/gitops/argo-cd.ts";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import { definitions, surroundings, website } from "../../demo/gitops/seed.ts";
import { startRounds } from "../../demo/gitops/start.ts";
import { numberAt, textAt } from "../../src/core/json/json.ts";
import { until } from "../cluster/until.ts";
import { approve, messageText, waitForCardText } from "../support/chat.ts";
import { declareIncident, pressLabel } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { accountRights, toldIn, waitUntilTold, watchIn, watchingConfig } from "../support/watched-changes.ts";
import { whenChanged } from "../support/when-changed.ts";

const stops = [];
after(() => Promise.all(stops.map((stop) => stop())));
const clock = new JumpClock();
const missing = "registry.example/till:v2";
const env = await startTestEnv({ after }, { config: watchingConfig, imageTrouble: { [missing]: "missing" } });
const { objects } = env.cluster;
for (const one of accountRights) objects.put(one);
const three = ["api", "web", "worker"];
const made = (place: string, name: string, tag: string, more = {}) =>
  deployment({ namespace: place, name, image: `registry.example/${name}:${tag}`, replicas: 1, cpu: "1m", ...more });
const setImage = (place: string, name: string, image: string, manager = "kubectl-set", kind = "Deployment") =>
  objects.edit(
    { kind, namespace: place, name },
    { spec: { template: podTemplate({ namespace: place, name, image, cpu: "1m" }) } },
    manager,
  );
const ofHelm = (name: string) => ({
  annotations: { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": "web" },
});
const record = (name: string, revision: number, status: string) =>
  objects.put(revisionSecret({ name, revision, status, objects: [] }), "helm");

const commit = (revision: string, tag: string) => ({
  revision: revision.repeat(40),
  objects: three.map((name) => made("marketing", name, tag)),
});
const commits = [commit("a", "v1")];
const flux = { kind: "Kustomization", namespace: "argocd", name: "letters" };
const ofFlux = {
  labels: { "kustomize.toolkit.fluxcd.io/name": "letters", "kustomize.toolkit.fluxcd.io/namespace": "argocd" },
};
const fluxStatus = (applied: string, attempted: string, status: string, message = "") => ({
  lastAppliedRevision: `main@sha1:${applied.repeat(40)}`,
  lastAttemptedRevision: `main@sha1:${attempted.repeat(40)}`,
  inventory: { entries: [{ id: "letters_mailer_apps_Deployment", v: "v1" }] },
  conditions: [{ type: "Ready", status, message, lastTransitionTime: new Date().toISOString() }],
});

for (const one of [...definitions, ...surroundings, rolloutDefinition, website]) objects.put(one);
for (const name of ["plain", "bad", "web", "releases", "letters", "quiet"]) objects.put(namespace(name, {}));
for (const one of [made("plain", "one", "v1"), made("bad", "till", "v1"), made("quiet", "vault", "v1")])
  objects.put(one);
objects.put(statefulSet({ namespace: "plain", name: "db", image: "registry.example/db:v1", replicas: 1, cpu: "1m" }));
for (const one of migrated("ranking")) objects.put(one);
for (const name of three) objects.put(made("web", name, "v1", ofHelm("blog")), "helm");
record("blog", 1, "deployed");
objects.put(made("letters", "mailer", "v1", ofFlux), "kustomize-controller");
objects.put({
  apiVersion: "kustomize.toolkit.fluxcd.io/v1",
  kind: flux.kind,
  metadata: { namespace: flux.namespace, name: flux.name },
  spec: {},
  status: fluxStatus("c", "c", "True"),
});
const kubeconfig = `${env.directory}/admin`;
env.cluster.kubeconfig("admin", kubeconfig);
const repository = { "apps/website": commits };
const world = await openGitOpsContext(kubeconfig, repository);
const round = whenChanged(
  () => argoRound(world, { namespace: "argocd", repository }),
  () => [env.cluster.revision, commits.length],
);
stops.push((await startRounds(world, round, 200)).stop);
before(async () => {
  await until({ what: "the first versions", withinMs: 60_000 }, async () => {
    const isReady = objects
      .list("Deployment", "marketing")
      .filter((one) => numberAt(one, 0, "status", "readyReplicas"));
    const rollout = objects.get({ kind: "Rollout", namespace: "releases", name: "ranking" });
    return (isReady.length === 3 && textAt(rollout, "status", "phase") === "Healthy") || undefined;
  });
  await env.startBot({ pace: noRateLimit, clock });
  for (const name of ["plain", "bad", "releases"]) await watchIn(env, "#shop", `${name} --topics releases`);
  for (const name of ["web", "marketing", "letters", "quiet"])
    await watchIn(env, "#payments", `${name} --topics releases`);
});

const releasesIn = (channel: string, place: string) =>
  toldIn(env, channel, new RegExp(`^(?!Got worse).* of .* in ${place} on `));
const told = async (channel: string, wanted: RegExp) => messageText(await waitUntilTold(env, channel, wanted));

describe("releases", { concurrency: true }, () => {
  test("a release names its versions and its manager, and scaling is none", async () => {
    objects.edit({ kind: "Deployment", namespace: "plain", name: "one" }, { spec: { replicas: 2 } }, "kubectl");
    objects.edit({ kind: "Deployment", namespace: "plain", name: "one" }, { metadata: { annotations: { a: "b" } } });
    setImage("plain", "db", "registry.example/db:v2", "ci", "StatefulSet");
    assert.match(await told("#shop", /Release of db is healthy/), /db:v1.* → .*db:v2.*by .?ci/s);
    assert.equal(releasesIn("#shop", "plain").length, 1);
  });

  test("a failed release is rolled back from its message, and ends as replaced", async () => {
    setImage("bad", "till", missing);
    const failed = await waitUntilTold(env, "#shop", /Release of till has failed/);
    assert.match(messageText(failed), /New pods fail: .*by .?kubectl-set.*Why\?/s);
    await pressLabel(env, ana, failed, "Roll back");
    const card = await env.card(({ text }) => /Roll back till.*waits/.test(text));
    await approve(env, ben, card);
    assert.match(await told("#shop", /Rollback of till is healthy/), /→ .*till:v1.*by ana, request .?r-/s);
    const [first, ...others] = releasesIn("#shop", "bad");
    assert.equal(first?.ts, failed.ts);
    assert.match(messageText(first), /was replaced by the next/);
    assert.doesNotMatch(messageText(first), /Why\?/);
    assert.equal(others.length, 1);

    setImage("bad", "till", missing);
    const again = await waitUntilTold(env, "#shop", /Release of till has failed/);
    assert.match(messageText(again), /till:v1.* → .*till:v2.*Roll back/s);
    assert.equal(releasesIn("#shop", "bad").length, 3, "the same image after its rollback is a release of its own");
  });

  test("a Rollout and the Deployment that it refers to are one release, which pauses at its step", async () => {
    const template = releaseOf("ranking", "v2");
    objects.edit({ kind: "Deployment", namespace: "releases", name: "ranking" }, { spec: { template } }, "ci");
    assert.match(await told("#shop", /Release of ranking is paused/), /ranking:v1.*ranking:v2.*step 2 of 2.*Rollout/s);
    assert.equal(releasesIn("#shop", "releases").length, 1);

    const [paused] = releasesIn("#shop", "releases");
    objects.editStatus({ kind: "Rollout", namespace: "releases", name: "ranking" }, { abort: true });
    const failed = await waitUntilTold(env, "#shop", /Release of ranking has failed/);
    assert.notEqual(failed.ts, paused.ts, "an edit would notify nobody of the failure");
    await told("#shop", /Got worse, and continues in a newer message.*Release of ranking is paused/);
  });

  test("Guarantee (watches): A Helm upgrade or a sync that rolls several workloads is one message", async () => {
    record("blog", 2, "pending-upgrade");
    for (const name of three) setImage("web", name, `registry.example/${name}:v2`, "helm");
    commits.push(commit("b", "v2"));
    await told("#payments", /Release of blog is rolling out/);
    record("blog", 2, "deployed");
    const all = /api:v1.*api:v2.*web:v1.*web:v2.*worker:v1.*worker:v2/s;
    const helm = await told("#payments", /Release of blog is healthy/);
    assert.match(helm, /revision 1 \(blog-1.1.0\).* → .*revision 2 \(blog-1.2.0\)/s);
    assert.match(helm, all);
    const argo = await told("#payments", /Release of website is healthy/);
    assert.match(argo, /aaaaaaa.* → .*bbbbbbb.*Argo CD application in marketing/s);
    for (const name of three) assert.match(argo, new RegExp(`${name}:v1.* → .*${name}:v2`, "s"));
    assert.equal(releasesIn("#payments", "web").length, 1);
    assert.equal(releasesIn("#payments", "marketing").length, 1);
  });

  test("a Flux commit that can't be applied has failed, until the next one replaces it", async () => {
    objects.editStatus(flux, fluxStatus("c", "d", "False", "kustomize build failed"));
    assert.match(await told("#payments", /Release of letters has failed/), /main@ccccccc.*main@ddddddd.*build failed/s);
    objects.editStatus(flux, fluxStatus("c", "e", "Unknown"));
    objects.put(made("letters", "mailer", "v2", ofFlux), "kustomize-controller");
    objects.editStatus(flux, fluxStatus("e", "e", "True"));
    assert.match(await told("#payments", /Release of letters is healthy/), /main@eeeeeee.*mailer:v2/s);
    assert.deepEqual(
      releasesIn("#payments", "letters").map(({ text }) => /was replaced|is healthy/.exec(text)?.[0]),
      ["was replaced", "is healthy"],
    );
  });
});

test("workloads that were written in one millisecond are listed in the order of their writes", async () => {
  await clock.slowDuring(async () => {
    record("blog", 3, "pending-upgrade");
    for (const name of three) setImage("web", name, `registry.example/${name}:v3`, "helm");
    await env.idle();
  });
  record("blog", 3, "deployed");

  const said = await told("#payments", /Release of blog is healthy.*revision 3/s);
  assert.match(said, /api:v3.*web:v3.*worker:v3/s);
});

test("Guarantee (watches): A release does not name a request of a private incident, nor its requester", async () => {
  const { room } = await declareIncident(env, "heron has leaked --private");
  await env.slack.as(ana).command(room, "/ops", "restart quiet/vault");
  const isCard = ({ text }) => /Restart vault.*waits to be approved/.test(text);
  const copy = await env.slack.waitUntil(() => env.slack.directMessages(ben).find(isCard), "Ben's card", 60_000);
  await env.idle();
  await approve(env, ben, copy);
  await waitForCardText(env, copy, /is done and verified/);
  const said = await told("#payments", /Restart of vault is healthy/);
  assert.match(said, /by this bot/);
  assert.doesNotMatch(said, /r-[0-9a-z]{7}|U0ANA0001|by ana|heron/);
});

test("Guarantee (watches): A release that was made while the bot was down is posted once, and a restart repeats none", async () => {
  const earlier = toldIn(env, "#payments", / of /).length;
  await env.stopBot();
  setImage("plain", "one", "registry.example/one:v2");
  await env.startBot({ pace: noRateLimit });
  assert.match(await told("#shop", /Release of one is healthy/), /one:v1.* → .*one:v2.*by .?kubectl-set/s);
  setImage("quiet", "vault", "registry.example/vault:v2");
  await told("#payments", /Release of vault is healthy/);
  assert.equal(releasesIn("#shop", "plain").length, 2);
  assert.equal(toldIn(env, "#payments", / of /).length, earlier + 1);
  assert.deepEqual(env.faults, []);
});

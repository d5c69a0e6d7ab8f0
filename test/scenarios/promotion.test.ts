// Tests `promote WORKLOAD to ENVIRONMENT` on two sample clusters: the card, the pinned images, the health rule and `versions`.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { fakeGitea } from "../../demo/fakes/gitea/fake.ts";
import { FakeRepository } from "../../demo/fakes/system/git/fake-repository.ts";
import { textAt } from "../../src/core/json/json.ts";
import { serveFiles } from "../support/chart-repository.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { digestOf, pinned, startStaging } from "../support/promotion.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { goodToken, serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { actionIdOf, ana, ben, dev, eve } from "../support/test-env.ts";

const git = new FakeRepository("acme/shop");
const [gitea, registry, staging] = await Promise.all([
  serveFake({ after }, fakeGitea(git)),
  serveFiles({ after }),
  startStaging({ after }),
]);
const local = { allowPrivateNetwork: true };
const systems = {
  gitea: [
    {
      url: gitea.url,
      caFile: writeTemporaryFile({ after }, "ca.pem", gitea.ca),
      tokenEnv: "GITEA_TOKEN",
      repositories: [{ name: git.name }],
      ...local,
    },
  ],
  "helm-repositories": [{ url: `${registry.url.replace("https", "oci")}/charts`, caFile: registry.caFile, ...local }],
};
const rules = `    - name: staging-first
      when: { verbs: [promotion, set image], environments: production, names: "held-*", notHealthy: { in: staging, for: 30m } }
      deny: It must run in staging first.
    - { name: no-images, when: { verbs: set image, names: fixed }, deny: Its image stays. }
    - { name: no-staging, when: { verbs: status, environments: staging, subjects: ${dev} }, deny: Not for Dev. }
    - { name: no-commits, when: { system: gitea, subjects: ${eve} }, deny: Not for Eve. }
`;
const testEnv = await sharedTestEnv({
  config: (text) =>
    staging.config(oneApproval(text).replace("  rules:\n", `  rules:\n${rules}`)) +
    Object.entries({ ...systems, limits: { commandsPerMinute: 1000 } })
      .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
      .join(""),
});

const host = new URL(registry.url).host;
const image = (name: string, tag: string): string => `${host}/shop/${name}:${tag}`;
const where = (name: string) => ({ kind: "Deployment", namespace: "shop", name });
const inProduction = (name: string): string =>
  textAt(testEnv.cluster.objects.get(where(name)), "spec", "template", "spec", "containers", 0, "image");

function stage(name: string, tag: string, annotations = {}): void {
  staging.cluster.objects.put(deployment({ namespace: "shop", name, image: image(name, tag), annotations }));
  staging.cluster.advance(5_000);
}

/** v1 in production, and v2 in staging. */
function deploy(name: string, annotations = [{}, {}]): void {
  testEnv.cluster.objects.put(
    deployment({ namespace: "shop", name, image: image(name, "v1"), annotations: annotations[0] }),
  );
  stage(name, "v2", annotations[1]);
}

const answerTo = (text: string, user = ana) => sendCommand(testEnv, user, text);
const names = ["till", "moved", "held-long", "held-young", "held-broken", "fixed", "rolling", "listed", "labelled"];
for (const name of names) deploy(name);
const origin = (revision: string, source = `${gitea.url}/acme/shop.git`) => ({
  "org.opencontainers.image.source": source,
  "org.opencontainers.image.revision": revision,
});
const first = git.get("main").id;
git.push("main", { a: "1" }, { message: "Round prices\n\nA body that stays out.", author: "Ana" });
const newest = git.push("main", { a: "2" }, { message: "Tell <!channel> about vouchers", author: "Ben" }).id;
deploy("annotated", [origin(first), origin(newest)]);
deploy("foreign", [origin(first, "https://git.example/other/app"), origin(newest)]);
const { botToken, appToken, apiUrl } = testEnv.slack;
await testEnv.startBot({
  pace: noRateLimit,
  secrets: {
    botToken,
    appToken,
    apiUrl,
    signingSecret: null,
    named: (name) => (name === "GITEA_TOKEN" ? goodToken : undefined),
  },
});

test("a promotion takes the image of staging by its digest, and says how long it has been healthy", async () => {
  const card = await requestChange(testEnv, ana, "promote till to production");
  assert.match(messageText(card), /Promote till:v2 from staging to till in shop/);
  assert.match(messageText(card), /Healthy in staging \(staging:shop\/deployment\/till\) for 4\dm/);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(inProduction("till"), pinned(image("till", "v2")));
  assert.match(await answerTo("promote till to production"), /already runs what runs in staging/);
  assert.match(await answerTo("versions till"), /Versions differ for 0 of 1/);
});

test("Guarantee (delivery): A promotion deploys the images that were approved, whatever staging runs by then", async () => {
  const card = await requestChange(testEnv, ana, "promote moved from staging to production");
  stage("moved", "v3");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(inProduction("moved"), pinned(image("moved", "v2")));
});

test("Guarantee (delivery): A rule that demands health in staging holds for a typed “set image” as for a promotion", async () => {
  const set = (to: string) => answerTo(`set image production:shop/held-long held-long=${to} --dry-run`);
  assert.match(await answerTo("promote held-long to production --dry-run"), /would need/i);
  assert.match(await set(pinned(image("held-long", "v2"))), /would need/i);
  // The tag may have moved since staging pulled it.
  for (const other of [image("held-long", "v2"), pinned(image("held-long", "v3"))])
    assert.match(await set(other), /It must run in staging first. No healthy workload runs exactly these images/);
  const pod = staging.cluster.objects
    .list("Pod", "shop")
    .find(({ metadata }) => metadata.name.startsWith("held-young"));
  const lastTransitionTime = new Date(Date.now() - 15 * 60_000).toISOString();
  staging.cluster.objects.editStatus(
    { kind: "Pod", namespace: "shop", name: pod?.metadata.name ?? "" },
    { conditions: [{ type: "Ready", status: "True", lastTransitionTime }] },
  );
  assert.match(await answerTo("promote held-young to production"), /healthy in staging for 1\dm\w* of 30m/);
});

test("Guarantee (delivery): Health in staging is read again right before a promotion runs, and unknown health allows nothing", async () => {
  const card = await requestChange(testEnv, ana, "promote held-broken to production");
  staging.cluster.failNext({ path: /deployments\/held-broken$/ }, { status: 403, times: 1_000 });
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /failed|is done/), /in staging is not known/);
  staging.cluster.clearFaults();
  assert.equal(inProduction("held-broken"), image("held-broken", "v1"));
});

test("what can't be promoted is refused with its reason", async () => {
  staging.cluster.objects.put(deployment({ namespace: "shop", name: "rolling", image: image("rolling", "v3") }));
  staging.cluster.objects.delete(where("search"));
  const refusals = [
    ["promote rolling to production", /is in the middle of a rollout/],
    ["promote search to production", /There is no workload shop\/search in staging/],
    ["promote fixed to production", /Its image stays/],
    ["promote till to staging", /No environment comes before staging/],
    ["promote till to prod", /No cluster has the environment “prod”/],
    ["promote till from dev to production", /staging comes before production, not dev/],
    ["promote staging:shop/till to production", /is not in production/],
    ["promote listed to production", /The policy rule no-staging denies/, dev],
  ] as const;
  for (const [command, says, user] of refusals) assert.match(await answerTo(command, user), says);
});

test("the card lists the commits between the versions, by the labels in the registry", async () => {
  for (const [tag, revision] of Object.entries({ v1: first, v2: newest })) {
    const [one, config] = [digestOf(`${tag} amd64`), digestOf(`${tag} config`)];
    const index = { manifests: [{ digest: digestOf("x"), platform: { os: "unknown" } }, { digest: one }] };
    const files = {
      [`manifests/${tag}`]: index,
      [`manifests/${digestOf(image("labelled", tag))}`]: index,
      [`manifests/${one}`]: { config: { digest: config } },
      [`blobs/${config}`]: { config: { Labels: origin(revision) } },
    };
    for (const [path, body] of Object.entries(files))
      registry.files.set(`/v2/shop/labelled/${path}`, JSON.stringify(body));
  }
  const card = await requestChange(testEnv, ana, "promote labelled to production");
  assert.match(
    messageText(card),
    /It brings 2 commits of acme\/shop:\n• \w{7} Tell .* \(Ben\)\n• \w{7} Round prices \(Ana\)/,
  );
  assert.doesNotMatch(JSON.stringify(card.blocks.filter(({ type }) => type !== "rich_text")), /<!channel>|A body/);
});

test("Guarantee (delivery): A promotion lists commits only of a repository that the destination names too, and not against a rule", async () => {
  const dryRun = (name: string, user = ana) => answerTo(`promote ${name} to production --dry-run`, user);
  assert.match(await dryRun("annotated"), /2 commits of acme\/shop, by the workloads' annotations/);
  for (const answer of [await dryRun("foreign"), await dryRun("annotated", eve)]) {
    assert.match(answer, /Healthy in staging/);
    assert.doesNotMatch(answer, /commit|Round prices/);
  }
});

test("`versions` shows what is behind, and its button requests the promotion", async () => {
  const { slack } = testEnv;
  assert.match(
    await answerTo("versions listed"),
    /production:shop\/deployment\/listed.*is behind staging: listed:v1 → listed:v2/s,
  );
  const answer = slack.ephemerals(ana).at(-1) ?? assert.fail();
  await slack.as(ana).click(answer, actionIdOf(answer, "run-command"));
  await testEnv.card(({ text }) => text.includes("Promote listed:v2 from staging"));
  assert.deepEqual(testEnv.faults, []);
});

test("Guarantee (delivery): Health in another cluster that answers as staging allows nothing", async (t) => {
  const body = JSON.stringify({ metadata: { uid: "of-another-cluster" } });
  staging.cluster.failNext({ path: "/api/v1/namespaces/kube-system" }, { status: 200, body, times: 1_000 });
  t.after(() => staging.cluster.clearFaults());
  assert.match(await answerTo("promote held-long to production --dry-run"), /Another cluster answers as staging/);
  const typed = `set image production:shop/held-long held-long=${pinned(image("held-long", "v2"))} --dry-run`;
  assert.match(await answerTo(typed), /in staging is not known/);
});

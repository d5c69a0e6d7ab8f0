// Tests the order of an applied release, its Jobs and hooks, and a release that stops halfway.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../src/core/json/json.ts";
import { goodImage, job, secret } from "../support/applied.ts";
import {
  annotated,
  crashingImage,
  missingImage,
  nextImage,
  startReleaseEnv,
  workload,
} from "../support/applied-releases.ts";
import { idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { configMap } from "../support/config-maps.ts";
import { advanceTime, faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const env = await startReleaseEnv(`    - name: nothing-in-vault
      when: { verbs: apply, namespaces: vault, kinds: configmap }
      deny: The vault takes no settings.
    - name: helm-keeps-its-jobs
      when: { verbs: delete, risks: helm-owns }
      deny: Helm owns it.
    - name: only-ana-reruns
      when: { verbs: apply, if: '"rerun" in args && "continue" in args' }
      deny: Send it again yourself.
`);
const { testEnv, cluster, release, run, send, type, get, commandsOf } = env;

const hook = (object, events) => annotated(object, { "helm.sh/hook": events });
const imageOf = (kind, name) => at(get(kind, name), "spec", "template", "spec", "containers", 0, "image");
const namespace = (name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
const placed = (object, name) => ({ ...object, metadata: { ...object.metadata, namespace: name } });
const refuseWrite = (name) => faultOnce(cluster, isWriteTo(name), { status: 403 });

test("a finished Job is replaced if its spec has changed, and runs again only with --rerun", async () => {
  await release([job("index")]);
  const { uid } = get("Job", "index").metadata;
  assert.match(await send([job("index")]), /Nothing to change.*Job index has succeeded with this spec.*--rerun/s);

  const replaced = await release([job("index", nextImage)]);
  assert.match(replaced.before, /Job index has succeeded\. It is deleted with its logs/);
  assert.doesNotMatch(replaced.before, /🔴/);
  assert.match(replaced.end, /Done and verified/);
  assert.deepEqual(env.writes(replaced.id), ["DELETE jobs/index", "PATCH jobs/index"]);
  assert.notEqual(get("Job", "index").metadata.uid, uid);

  // As its TTL would.
  cluster.objects.delete({ kind: "Job", namespace: "shop", name: "index" });
  assert.match(await send([job("index", nextImage)]), /Nothing to change.*does not run again/s);
  assert.match((await release([job("index", nextImage)], "--rerun")).end, /Job index succeeded/);
});

test("Guarantee (execution): A Job that has not finished is never replaced", async () => {
  cluster.objects.put(job("slow", missingImage));
  assert.match(await send([job("slow", nextImage)]), /Job slow has not finished, so the bot does not replace it/);
});

test("a Job with generateName gets its name in the plan, and runs each time", async () => {
  const generated = { ...job("x"), metadata: { generateName: "report-", namespace: "shop" } };
  const names = [];
  for (const _ of [1, 2]) {
    const { before, end } = await release([generated]);
    names.push(/Job (report-\w{5})/.exec(before)[1]);
    assert.match(end, new RegExp(`Job ${names.at(-1)} succeeded`));
  }
  assert.notEqual(names[0], names[1]);
});

test("hooks run before and after the workloads, and other hooks are left out by name", async () => {
  const file = (image) => [
    hook(job("smoke", image), "post-install,post-upgrade"),
    workload("blog", image),
    hook(job("schema", image), "pre-install,pre-upgrade"),
    hook(job("seed-blog"), "pre-install"),
    hook(job("wipe"), "pre-delete"),
    configMap("blog", { a: "1" }),
  ];
  const first = await release(file(goodImage));
  assert.match(first.before, /Job wipe is left out: it is a hook for pre-delete/);
  assert.deepEqual(
    env.writes(first.id),
    ["configmaps/blog", "jobs/schema", "jobs/seed-blog", "deployments/blog", "jobs/smoke"].map((one) => `PATCH ${one}`),
  );

  const second = await release(file(goodImage));
  assert.match(second.before, /Job seed-blog is left out: it is a hook for pre-install, and this is an upgrade/);
  assert.deepEqual(env.writes(second.id), [
    "DELETE jobs/schema",
    "PATCH jobs/schema",
    "DELETE jobs/smoke",
    "PATCH jobs/smoke",
  ]);
});

test("Guarantee (execution): A migration that fails keeps the new workloads from being written, also in the rest", async () => {
  await release([workload("wiki")]);
  const failed = await release([workload("wiki", nextImage), hook(job("migrate-wiki", crashingImage), "pre-upgrade")]);
  assert.match(failed.end, /Job migrate-wiki failed.*1 written \(Job migrate-wiki\), 1 not sent \(Deployment wiki\)/s);

  const rest = await run(`apply --continue ${failed.id}`);
  assert.match(rest.end, /Job migrate-wiki failed/);
  assert.equal(imageOf("Deployment", "wiki"), goodImage);
});

test("a release that waits for its hook goes on after a restart, and can be stopped", async () => {
  const waiting = (name) => [hook(job(`before-${name}`, goodImage, { suspend: false }), "pre-install"), workload(name)];
  const stuck = (name) => [hook(job(`before-${name}`, missingImage), "pre-install"), waiting(name)[1]];

  const resumed = await env.start(stuck("forum"));
  await cardSaying(testEnv, resumed, /Stop before the rest/);
  await testEnv.stopBot();
  const complete = { conditions: [{ type: "Complete", status: "True" }], succeeded: 1 };
  cluster.objects.editStatus({ kind: "Job", namespace: "shop", name: "before-forum" }, complete);
  await env.startBot();
  assert.match(await env.ended(resumed), /Done and verified/);
  assert.deepEqual(env.writes(idOf(resumed)), ["PATCH jobs/before-forum", "PATCH deployments/forum"]);

  const stopped = await env.start(stuck("chat"));
  await cardSaying(testEnv, stopped, /Stop before the rest/);
  await type(`cancel ${idOf(stopped)}`);
  await cardSaying(testEnv, stopped, /1 not sent \(Deployment chat\)/);
  assert.equal(get("Deployment", "chat"), undefined);
});

test("Guarantee (emergencies): A freeze that begins while a hook runs stops the rest of its release", async () => {
  const card = await env.start([hook(job("before-mail", missingImage), "pre-install"), workload("mail")]);
  await cardSaying(testEnv, card, /Stop before the rest/);
  const freeze = /fz-\w+/.exec((await run("freeze production/shop for 1h because of the sale")).end)[0];

  const complete = { conditions: [{ type: "Complete", status: "True" }], succeeded: 1 };
  cluster.objects.editStatus({ kind: "Job", namespace: "shop", name: "before-mail" }, complete);
  assert.match(await env.ended(card), /frozen.*1 not sent \(Deployment mail\)/s);
  await run(`unfreeze ${freeze}`);
});

test("a refused write stops the release, tells the requester, and offers the rest and the undo", async () => {
  const reading = { envFrom: [{ configMapRef: { name: "part-a" } }] };
  await release([configMap("part-a", { v: "1" }), workload("part-user", goodImage, reading)], "--release parts");

  refuseWrite("part-b");
  const file = ["part-a", "part-b", "part-c"].map((name) => configMap(name, { v: "2" }));
  const failed = await release([...file, secret("part-d", { key: "s3cret-of-d" })]);
  const counts =
    /1 written \(ConfigMap part-a\), 1 failed \(ConfigMap part-b\), 2 not sent \(ConfigMap part-c and Secret part-d\)/;
  assert.match(failed.end, counts);
  const isResult = (message) => counts.test(messageText(message)) && JSON.stringify(message.blocks).includes(ana);
  const result = await testEnv.slack.waitUntil(() => testEnv.slack.messages("#general").find(isResult), "the result");
  assert.deepEqual(commandsOf(result), [`apply --continue ${failed.id}`, `undo ${failed.id} --dry-run`]);

  // Ana wrote the manifest, whoever asks for its rest.
  const byBen = await requestChange(testEnv, ben, `apply --continue ${failed.id}`);
  assert.match(await type(`request ${idOf(byBen)}`), new RegExp(`Written by: \\s*${ana}`));
  await sendCommand(testEnv, ben, `cancel ${idOf(byBen)}`);

  const rest = await run(`apply --continue ${failed.id}`);
  assert.match(rest.end, /Rest of r-\w+: apply .*Done and verified/s);
  const sent = ["configmaps/part-b", "configmaps/part-c", "secrets/part-d", "deployments/part-user"];
  assert.deepEqual(
    env.writes(rest.id),
    sent.map((one) => `PATCH ${one}`),
  );
  assert.match(await type(`apply --continue ${failed.id}`), /Release parts has changed since/);

  await run(`undo ${rest.id}`);
  assert.deepEqual(get("ConfigMap", "part-a").data, { v: "1" });
  assert.equal(get("ConfigMap", "part-c"), undefined);
});

test("Guarantee (policy): No Namespace is created for a file of which the policy denies a later object", async () => {
  assert.match(
    await send([namespace("vault"), placed(configMap("key", { a: "1" }), "vault")]),
    /The vault takes no settings/,
  );
  assert.equal(get("Namespace", "vault", ""), undefined);
});

test("Guarantee (execution): An object of a new Namespace is not written if the cluster would alter it, or add a risk", async () => {
  const cases = [
    [
      "altered",
      { image: nextImage },
      /The cluster would alter spec\.template\.spec\.containers\[0\]\.image of .*altered/,
    ],
    ["risky", { securityContext: { privileged: true } }, /What the cluster adds brings a new risk: .*privileged/],
  ];
  for (const [name, added, says] of cases) {
    const answer = placed(workload(name, goodImage, added), name);
    const isDryRun = ({ method, path, query }) =>
      method === "PATCH" && path.endsWith(`/${name}`) && query.has("dryRun");
    for (const _ of [1, 2]) faultOnce(cluster, isDryRun, { status: 200, body: JSON.stringify(answer) });

    const { end } = await release([namespace(name), placed(workload(name), name)]);
    assert.match(end, says);
    assert.match(end, /The rest needs a new approval\. 1 written \(Namespace \w+\), 1 not sent/);
    assert.equal(get("Deployment", name, name), undefined);
  }
});

test("the manifest of a release that stopped is erased after a day", async () => {
  refuseWrite("late-b");
  const failed = await release([configMap("late-a", { v: "1" }), configMap("late-b", { v: "1" })]);
  await advanceTime(env, 24 * 3_600_000 + 1_000);
  await testEnv.idle();
  assert.match(
    await type(`apply --continue ${failed.id}`),
    /The bot has no manifest of r-\w+\. It keeps one for a day/,
  );
  assert.match(await type(`undo ${failed.id} --dry-run`), /delete ConfigMap late-a/);
});

test("Guarantee (policy): Rules about an owner hold for a Job that is replaced, and those about flags for the rest", async () => {
  const owned = annotated(job("chart"), {
    "meta.helm.sh/release-name": "chart",
    "meta.helm.sh/release-namespace": "shop",
  });
  cluster.objects.put({
    ...owned,
    metadata: { ...owned.metadata, labels: { "app.kubernetes.io/managed-by": "Helm" } },
  });
  await waitFor("the Job", () => at(get("Job", "chart"), "status", "succeeded") === 1);
  assert.match(await send([job("chart", nextImage)]), /Helm owns it/);

  refuseWrite("again-b");
  const failed = await release([configMap("again-a", { v: "1" }), configMap("again-b", { v: "1" })], "--rerun");
  assert.match(await type(`apply --continue ${failed.id}`), /Send it again yourself/);
});

test("a corrected file makes the restarts that the stopped request did not", async () => {
  const reader = workload("reader", goodImage, { envFrom: [{ configMapRef: { name: "read" } }] });
  const file = (value, image) => [configMap("read", { value }), reader, hook(job("before-read", image), "pre-upgrade")];
  await release(file("1", goodImage));
  assert.match((await release(file("2", crashingImage))).end, /Job before-read failed/);
  assert.equal(at(get("Deployment", "reader"), "spec", "template", "metadata", "annotations"), undefined);

  const corrected = await release(file("2", goodImage));
  assert.match(corrected.before, /the bot restarts Deployment reader/);
  assert.match(corrected.end, /Done and verified/);
  assert.equal(env.writes(corrected.id).at(-1), "PATCH deployments/reader");
  assert.doesNotMatch((await release(file("2", goodImage))).before, /restarts/);
});

test("a stopped request with --no-restart leaves no restarts to the corrected file", async () => {
  const reader = workload("listener", goodImage, { envFrom: [{ configMapRef: { name: "heard" } }] });
  const before = (image) => hook(job("before-heard", image), "pre-upgrade");
  const file = (value, image) => [configMap("heard", { value }), reader, before(image)];
  await release(file("1", goodImage));
  assert.match((await release(file("2", crashingImage), "--no-restart")).end, /Job before-heard failed/);

  const corrected = await release(file("2", goodImage));
  assert.doesNotMatch(corrected.before, /restarts/);
  assert.equal(at(get("Deployment", "listener"), "spec", "template", "metadata", "annotations"), undefined);
});

test("a Job that succeeded does not run again for a conflict, or because its release failed", async () => {
  const labelled = { ...job("tiered"), metadata: { name: "tiered", namespace: "shop", labels: { tier: "a" } } };
  await release([labelled]);
  cluster.objects.edit({ kind: "Job", namespace: "shop", name: "tiered" }, { metadata: { labels: { tier: "b" } } });
  assert.match(await send([labelled]), /tier is managed by somebody-else/);

  const once = job("once", goodImage, { ttlSecondsAfterFinished: 0 });
  const stuck = await env.start([once, workload("after-once", missingImage)]);
  await waitFor("the rollout", () => get("Deployment", "after-once") !== undefined);
  await waitFor("the Job's end", () => get("Job", "once") === undefined);
  await testEnv.idle();
  await type(`cancel ${idOf(stuck)}`);
  await testEnv.idle();
  assert.match((await release([once, workload("after-once")])).before, /Job once has succeeded with this spec/);
});

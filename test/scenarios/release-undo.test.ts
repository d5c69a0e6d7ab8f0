// Tests that one request takes an applied release back, and what it leaves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../src/core/json/json.ts";
import { goodImage, job, secret, service } from "../support/applied.ts";
import { annotated, claim, missingImage, nextImage, startReleaseEnv, workload } from "../support/applied-releases.ts";
import { approve, idOf, messageText, requestChange } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { configMap } from "../support/config-maps.ts";
import { ana, ben } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const env = await startReleaseEnv(`    - name: keep-guarded
      when: { verbs: delete, names: "guarded*" }
      deny: It is guarded.
`);
const { testEnv, cluster, release, run, type, get, commandsOf } = env;

const reading = (name) => ({ envFrom: [{ configMapRef: { name } }] });
const containerOf = (name) => at(get("Deployment", name), "spec", "template", "spec", "containers", 0);

test("Guarantee (execution): One undo restores every object of an apply, and deletes what it created", async () => {
  await release([configMap("menu", { HOST: "db" }), workload("menu", goodImage, reading("menu"))]);
  const second = await release([
    configMap("menu", { URL: "postgres://db" }),
    workload("menu", nextImage, reading("menu")),
    service("menu", "menu"),
  ]);
  assert.match(second.before, /Undo: one request takes this change of release shop-menu back/);
  assert.ok(commandsOf(second.card).includes(`undo ${second.id} --dry-run`));

  const undo = await run(`undo ${second.id}`);
  assert.match(
    undo.before,
    new RegExp(`Undo of ${second.id}: restore Deployment menu, ConfigMap menu in shop, and delete Service menu`),
  );
  assert.doesNotMatch(undo.before, /no reason given|Changed since/);
  assert.match(undo.end, /Done\. The outage has happened\. The card said: “Service menu/);
  assert.deepEqual(env.writes(undo.id), ["PATCH configmaps/menu", "PATCH deployments/menu", "DELETE services/menu"]);
  assert.deepEqual(get("ConfigMap", "menu").data, { HOST: "db" });
  assert.equal(containerOf("menu").image, goodImage);
  assert.equal(get("Service", "menu"), undefined);
  assert.match(await type(`undo ${second.id}`), /Nothing to undo/);

  // The undo is a request of the release too, and the bot has no conflict with it.
  assert.match((await run(`rollback ${undo.id}`)).end, /Done and verified/);
  assert.equal(containerOf("menu").image, nextImage);
  assert.notEqual(get("Service", "menu"), undefined);
  const again = await release([configMap("menu", { HOST: "db" }), workload("menu", goodImage, reading("menu"))]);
  assert.match(again.end, /Done and verified/);
  assert.deepEqual(get("ConfigMap", "menu").data, { HOST: "db" });
});

test("the id of another kind of request leads to its card", async () => {
  await release([workload("stall")]);
  const { id } = await run("scale shop/stall 2");
  assert.match(await type(`undo ${id}`), /Only an apply or a write of SQL .*its card has the button.*\/ops help undo/s);
});

test("an unknown id is not taken for a Rollout, although the person may undo those", async () => {
  assert.match(await type("undo r-bv6vv1q"), /finds no request r-bv6vv1q/);
});

test("an older undo names the later requests and fields, and keeps the fields that its request did not write", async () => {
  const first = await release([workload("bar")]);
  const second = await release([workload("bar", nextImage, { env: [{ name: "NEW", value: "1" }] })]);
  await run("set env shop/bar DEBUG=1");

  const oldest = await type(`undo ${first.id} --dry-run`);
  assert.match(oldest, new RegExp(`not the newest change of release shop-bar: ${second.id} came after it`));
  assert.match(oldest, /Changed since, and undone too: Deployment bar at .*image/);

  const undo = await run(`undo ${second.id}`);
  assert.match(undo.before, /Changed since, and left: Deployment bar at .*DEBUG/);
  assert.deepEqual(containerOf("bar").env, [{ name: "DEBUG", value: "1" }]);
  assert.equal(containerOf("bar").image, goodImage);
});

test("Guarantee (execution): An undo deletes no data, nothing that is in use or somebody else's, and runs no Job", async () => {
  const retention = { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" }, serviceName: "store" };
  const stateful = { ...workload("store"), kind: "StatefulSet" };
  await release([job("migrate-store")], "--release store");
  const applied = await release(
    [
      claim("store-data"),
      secret("store-login", { password: "corr3ct-horse" }),
      { ...stateful, spec: { ...stateful.spec, ...retention } },
      annotated(configMap("store-kept", { a: "1" }), { "helm.sh/resource-policy": "keep" }),
      ...["store-shared", "store-replaced", "store-plain"].map((name) => configMap(name, { a: "1" })),
      job("migrate-store", nextImage),
    ],
    "--release store",
  );
  cluster.objects.put(workload("neighbour", goodImage, reading("store-shared")));
  cluster.objects.delete({ kind: "ConfigMap", namespace: "shop", name: "store-replaced" });
  cluster.objects.put(configMap("store-replaced", { a: "1" }));

  const undo = await run(`undo ${applied.id}`);
  assert.deepEqual(env.writes(undo.id), ["DELETE configmaps/store-plain"]);
  for (const line of [
    /as it may hold data: Secret store-login and PersistentVolumeClaim store-data/,
    /as its claims would be deleted with it: StatefulSet store/,
    /as an annotation says to keep it: ConfigMap store-kept/,
    /as Deployment neighbour still needs it: ConfigMap store-shared/,
    /as it has been deleted and created again since: ConfigMap store-replaced/,
    /as an undo runs no Job: Job migrate-store/,
  ])
    assert.match(undo.before, line);
});

test("Guarantee (policy): A rule against deleting an object holds for an undo and for --prune", async () => {
  const applied = await release(
    [configMap("guarded", { a: "1" }), configMap("beside", { a: "1" })],
    "--release guarded",
  );
  assert.match(await type(`undo ${applied.id}`), /It is guarded/);
  assert.match(await env.send([configMap("beside", { a: "1" })], "--release guarded --prune"), /It is guarded/);
});

test("an undo does not wait for the rollout that it takes back, and restarts the users of what it restores", async () => {
  await release([workload("till")]);
  const stuck = await env.start([workload("till", missingImage)]);
  await waitFor("the write", () => containerOf("till").image === missingImage);
  await testEnv.idle();
  assert.match((await run(`undo ${idOf(stuck)}`)).end, /Done and verified/);
  await cardSaying(testEnv, stuck, /superseded by r-\w+ \(undo\)/i);

  await release([configMap("rates", { VAT: "19" }), workload("rates", goodImage, reading("rates"))]);
  const changed = await release([configMap("rates", { VAT: "7" })]);
  const undo = await run(`undo ${changed.id}`);
  assert.deepEqual(env.writes(undo.id), ["PATCH configmaps/rates", "PATCH deployments/rates"]);
});

test("a rollback names the objects that came with the revision, and offers the undo of all", async () => {
  await release([configMap("door", { HOST: "db" }), workload("door", goodImage, reading("door"))]);
  const second = await release([configMap("door", { URL: "db" }), workload("door", nextImage, reading("door"))]);

  const card = await requestChange(testEnv, ana, "rollback shop/door");
  assert.match(
    messageText(card),
    new RegExp(`applied by ${second.id} together with ConfigMap door. This rollback restores none of that`),
  );
  assert.ok(commandsOf(card).includes(`undo ${second.id} --dry-run`));
  await approve(testEnv, ben, card);
  await env.ended(card);

  // The undo then has only the ConfigMap left to do.
  const undo = await run(`undo ${second.id}`);
  assert.equal(env.writes(undo.id)[0], "PATCH configmaps/door");
  assert.deepEqual(get("ConfigMap", "door").data, { HOST: "db" });
});

test("a release keeps the way back of its last ten requests, and no value of a Secret", async () => {
  const ids = [];
  for (let number = 0; number <= 10; number += 1)
    ids.push((await release([configMap("count", { n: `${number}` })])).id);
  assert.match(await type(`undo ${ids[0]}`), /no copy of what r-\w+ replaced.*last 10 applies/s);
  assert.match(await type(`undo ${ids[1]} --dry-run`), /Undo of/);

  await release([secret("token", { value: "first-s3cret" })]);
  const second = await release([secret("token", { value: "second-s3cret" })]);
  assert.match(second.before, /Undo: not possible\. Secret token stays, as the bot keeps no old values of a Secret/);
  assert.match(await type(`undo ${second.id}`), /Nothing to undo.*keeps no old values/s);
});

test("Guarantee (execution): An undo does not scale down a StatefulSet that would delete its claims", async () => {
  const set = (replicas, image) => {
    const { spec, ...rest } = workload("queue", image);
    const persistentVolumeClaimRetentionPolicy = { whenScaled: "Delete" };
    return {
      ...rest,
      kind: "StatefulSet",
      spec: { ...spec, replicas, serviceName: "queue", persistentVolumeClaimRetentionPolicy },
    };
  };
  await release([set(1, goodImage)]);
  const grown = await release([set(2, nextImage)]);

  assert.match(
    (await run(`undo ${grown.id}`)).before,
    /StatefulSet queue keeps its replicas, as fewer pods would delete/,
  );
  const { replicas, template } = get("StatefulSet", "queue").spec;
  assert.deepEqual([replicas, template.spec.containers[0].image], [2, goodImage]);
});

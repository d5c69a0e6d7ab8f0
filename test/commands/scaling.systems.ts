// Tests `autoscale` and `expand` on a whole bot: with KEDA, Git, a failing driver, Prometheus, rules and findings.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { scaledObjectDefinition } from "../../demo/cluster/controllers/keda.ts";
import { storageClass } from "../../demo/cluster/seed/volumes.ts";
import { statefulSet } from "../../demo/cluster/seed/workload.ts";
import { fakePrometheus } from "../../demo/fakes/prometheus/fake.ts";
import { applicationOf, manifestPath } from "../../demo/git/seed.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { at } from "../../src/core/json/json.ts";
import { makeBotAdmin } from "../scenarios/ways/stage.ts";
import { approve, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { closeForms, openFormOf } from "../support/forms.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, dev } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import { claim, hpa, scaledObject, web } from "./scaling-objects.ts";

const { url, ca } = await serveFake({ after }, fakePrometheus, "nothing");
const prometheus = {
  url,
  caFile: writeTemporaryFile({ after }, "ca.pem", ca),
  allowPrivateNetwork: true,
  clusters: "production",
};
const rules = [
  { name: "all", when: { actions: ["read", "own"] }, allow: true },
  { name: "metrics", when: { actions: "read", system: "prometheus", groups: "platform" }, allow: true },
  { name: "changes", when: { actions: "change" }, approvals: { count: 1, from: "payments-leads" } },
  { name: "small", when: { verbs: "scale", labels: { tier: "small" } }, allow: true, limits: { replicas: 5 } },
  { name: "fixed", when: { verbs: "scale", labels: { tier: "fixed" } }, deny: "Its replicas are fixed" },
  { name: "awake", when: { risks: "scale-to-zero", labels: { tier: "awake" } }, deny: "It stays awake" },
  { name: "no-apply", when: { verbs: "apply", names: "frozen" }, deny: "No manifests here" },
];
const env = await startCommitRuns({
  delivery: "commit",
  config: (text) => stringify({ ...parse(text), limits: undefined, policy: { rules }, prometheus: [prometheus] }),
});
makeBotAdmin(env);
const { objects } = env.cluster;
objects.put(scaledObjectDefinition);
await env.start();

const field = (kind: string, name: string, ...path: string[]) =>
  at(objects.get({ kind, namespace: "shop", name }), ...path);

async function run(command: string, end = /done and verified/i) {
  const card = await requestChange(env, ana, command);
  await approve(env, ben, card);
  const text = await cardSaying(env, card, /done and verified|failed|not confirmed/i);
  assert.match(text, end);
  const shown = env.slack.messages(card.channel).find(({ ts }) => ts === card.ts);
  const undo = pressablesOf(shown.blocks).find(({ label }) => label === "Plan the undo");
  return { asked: messageText(card), text, undo: undo?.value.replace(" --dry-run", "") };
}

test("KEDA wakes a workload for a new minimum, and the undo removes the bounds that were absent", async () => {
  objects.put(web("mail"));
  objects.put(scaledObject("mail", {}));
  await waitFor("KEDA to idle it", () => field("Deployment", "mail", "spec", "replicas") === 0);
  const { text, undo } = await run("autoscale shop/deployment/mail --min 3 --max 7");
  assert.match(text, /scales mail from 3 to 7, and asks for 3 now/);
  assert.equal(field("Deployment", "mail", "spec", "replicas"), 3);
  await run(undo);
  assert.deepEqual(Object.keys(field("ScaledObject", "mail", "spec")).toSorted(), ["scaleTargetRef", "triggers"]);
  assert.equal(field("HorizontalPodAutoscaler", "keda-hpa-mail", "spec", "maxReplicas"), 100);
});

test("a commit adds a minimum that Git lacks, and its undo removes it", async () => {
  const manifest = stringify(hpa("api", { maxReplicas: 6 }));
  objects.put(web("api"));
  env.repository.push("main", { [manifestPath("api")]: manifest });
  objects.put(applicationOf("api", "automated"));
  await env.settled("api");
  const { asked, undo } = await run("autoscale shop/deployment/api --min 4");
  assert.match(asked, /minimum from 1 to 4, by commit[\s\S]*It scales up to 4 at once/);
  assert.equal(field("Deployment", "api", "spec", "replicas"), 4);
  await run(undo);
  assert.equal(env.repository.read("main", manifestPath("api")), manifest);
  assert.equal(field("HorizontalPodAutoscaler", "api", "spec", "minReplicas"), 1);
});

test("Guarantee (policy): Rules and limits on a workload's replicas hold for the bounds of its autoscaler", async () => {
  for (const tier of ["small", "fixed", "awake"]) {
    objects.put(web(tier, 2, { tier }));
    objects.put(
      tier === "fixed" ? hpa(tier, { maxReplicas: 4 }) : scaledObject(tier, { minReplicaCount: 1, maxReplicaCount: 4 }),
    );
  }
  objects.put(claim("frozen", "1Gi"));
  await waitFor("the volume", () => field("PersistentVolumeClaim", "frozen", "status", "phase") === "Bound");
  for (const [command, says] of [
    ["autoscale shop/deployment/small --max 6", /small/],
    ["autoscale shop/hpa/keda-hpa-small --max 6", /limit|at most/],
    ["autoscale shop/so/small --max default", /100/],
    ["autoscale shop/hpa/fixed --min 2", /Its replicas are fixed/],
    ["autoscale shop/so/awake --min 0", /It stays awake/],
    ["expand frozen 2Gi", /No manifests here/],
  ]) {
    const answer = await sendCommand(env, ana, command);
    assert.match(answer, says);
    assert.doesNotMatch(answer, /r-[0-9a-z]{7}\b/, command);
  }
  await run("autoscale shop/so/small --max 5");
});

test("a slip's answer has the whole corrected command", async () => {
  assert.match(await sendCommand(env, ana, "autoscale payments --min 10"), /autoscale \S*payments --min 10 --max 10/);
  assert.match(
    await sendCommand(env, ana, "expand data-cart-0 50GB"),
    /expand \S*data-cart-0 50Gi\s+or\s+\/ops expand \S*data-cart-0 50G\b/,
  );
  assert.match(
    await sendCommand(env, ana, "kubectl autoscale deploy payments --min=4 --max=8 -n shop"),
    /autoscale \S*payments --min 4 --max 8|minimum from 3 to 4/,
  );
});

test("the card says how full a volume is to those who may read that, and the claim gets the capacity", async () => {
  assert.match(await sendCommand(env, dev, "expand data-cart-1 12Gi --dry-run"), /Its use is unknown/);
  const { asked, text } = await run("expand data-cart-0 15Gi");
  assert.match(asked, /It is 91 % full, with 9\d\d MiB free\. There is no undo/);
  assert.match(text, /data-cart-0 has 15Gi now/);
});

test("a size that the driver refuses fails with its words, and a smaller one then works", async () => {
  objects.put(storageClass("small", { parameters: { maxSize: "20Gi" } }));
  objects.put(claim("data-db-0", "10Gi", "small"));
  objects.put(statefulSet({ namespace: "shop", name: "db", image: "db:1", replicas: 1, storage: "10Gi" }));
  await waitFor("its pod", () => field("StatefulSet", "db", "status", "readyReplicas") === 1);
  await run("expand data-db-0 30Gi", /can't grow to 30Gi: .*the largest disk has 20Gi\. Expand it to a size/);
  await run("expand data-db-0 20Gi");
  assert.equal(field("PersistentVolumeClaim", "data-db-0", "status", "capacity", "storage"), "20Gi");
});

test("bounds for a time return by themselves, also to fields that were absent", async () => {
  objects.put(web("sale"));
  objects.put(scaledObject("sale", { minReplicaCount: 1 }));
  await waitFor("its HPA", () => field("HorizontalPodAutoscaler", "keda-hpa-sale", "status", "conditions"));
  await run("autoscale shop/deployment/sale --min 4 --max 8 for 1m");
  assert.equal(field("Deployment", "sale", "spec", "replicas"), 4);
  const hpaField = (name: string) => field("HorizontalPodAutoscaler", "keda-hpa-sale", "spec", name);
  await withFastTime(
    env.clock,
    waitFor("the return", () => hpaField("maxReplicas") === 100),
  );
  assert.deepEqual([hpaField("minReplicas"), field("ScaledObject", "sale", "spec", "maxReplicaCount")], [1, undefined]);
});

test("the forms show the present bounds and the present size", async () => {
  const formFor = async (command: string): Promise<string> => {
    await openFormOf(env.slack, ana, command);
    const shown = () => JSON.stringify(env.slack.openModalOf(ana)?.view.blocks);
    await waitFor("the values", () => / now\b/.test(shown()));
    return shown();
  };
  const bounds = await formFor("autoscale shop/hpa/payments");
  for (const part of ["payments has 3 replicas now", '"initial_value":"3"', '"initial_value":"9"'])
    assert.ok(bounds.includes(part), bounds);
  assert.match(await formFor("expand data-cart-2"), /It has 10Gi now/);
  await closeForms(env.slack, ana);
});

// Tests edits that last for a time where Git or Helm owns the object, with a fake host, Argo CD and `helm`.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { applicationOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { at, numberAt } from "../../src/core/json/json.ts";
import { podSpecPath } from "../../src/core/records/edit.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { applyEdits } from "../../src/kubernetes/edits.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { installRelease, storedRelease, useFakeHelm, webChart } from "../support/helm-release.ts";
import { shop, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";
import { withRules } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const names = ["plain", "reviewed", "late", "waits", "changed", "kept", "orphan", "released"];
const lastingOnly = {
  name: "no-lasting-commits",
  when: { verbs: "scale", names: "kept", repositories: "acme/deploy", for: { min: "3h" } },
  deny: "Not for so long.",
};
useFakeHelm({ after });
const env = await startCommitRuns({
  files: Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
  config: (text) => withRules(text, lastingOnly),
});
const { repository, clock } = env;
const { objects } = env.cluster;
makeBotAdmin(env);
await env.start();
const { say, start, run, soon, pass, heard, told } = timedSteps(env, clock);

const inGit = (name: string) => Number(/replicas: (\d+)/.exec(repository.read("main", manifestPath(name)) ?? "")?.[1]);
const both = (name: string) => [inGit(name), at(env.deployment(name), "spec", "replicas")];

/** Each round of the fake Argo CD renders all apps, so this removes those of earlier tests. */
async function deploy(name: string, sync: "automated" | "manual" = "automated"): Promise<void> {
  repository.protections.delete("main");
  for (const { metadata } of objects.list("Application", "argocd"))
    objects.delete({ kind: "Application", namespace: "argocd", name: metadata.name });
  objects.put({ ...applicationOf(name, sync), operation: { sync: { revision: repository.get("main").id } } });
  await env.settled(name);
}

test("Guarantee (git): A timed commit is returned by another commit, also after it was extended", async () => {
  await deploy("plain");
  const first = await run("scale marketing/plain 3 for 1h");
  assert.deepEqual(both("plain"), [3, 3]);
  const head = repository.get("main").id;
  const second = await run("scale marketing/plain 3 for 2h");
  assert.equal(repository.get("main").id, head);
  await soon(first, /has taken over/);
  assert.match(await soon(second, /Until/), /through Git/);
  await say(`cancel ${ownId(second)}`);
  await soon(second, /Returned and verified/);
  assert.equal(repository.read("main", manifestPath("plain")), manifestOf("plain", "v1"));
  assert.deepEqual(both("plain"), [2, 2]);
});

test("the time of a pull request starts at its merge", async () => {
  await deploy("reviewed");
  repository.protections.set("main", { checks: ["ci"] });
  const card = await start("scale marketing/reviewed 3 for 1m");
  const find = () => repository.pullRequests.find(({ branch }) => branch.endsWith(ownId(card)));
  await waitFor("the pull request", find);
  const later = clock.now() + 70_000;
  await withFastTime(
    clock,
    waitFor("more than its time", () => clock.now() > later),
  );
  assert.match(await soon(card, /For 1m/), /For 1m from the merge/);
  repository.setCheck(find()?.head ?? "", "ci", "passed");
  await soon(card, /Done and verified/);
  assert.deepEqual(both("reviewed"), [3, 3]);
  repository.protections.delete("main");
  await pass(minuteMs);
  await soon(card, /Returned and verified/);
  assert.deepEqual(both("reviewed"), [2, 2]);
});

test("Guarantee (git): A timed pull request that is merged after its request was cancelled is still returned", async () => {
  await deploy("late");
  repository.protections.set("main", { checks: ["ci"] });
  const card = await start("scale marketing/late 3 for 1m");
  const find = () => repository.pullRequests.find(({ branch }) => branch.endsWith(ownId(card)));
  await waitFor("the pull request", find);
  await soon(card, /Pull request/i);
  env.host.beforeNext("close", () => {
    repository.protections.delete("main");
    repository.merge(find() ?? assert.fail());
  });
  await say(`cancel ${ownId(card)}`);
  await soon(card, /too late to close it/);
  assert.equal(inGit("late"), 3);
  await env.settled("late");
  await pass(minuteMs);
  await soon(card, /Returned and verified/);
  assert.deepEqual(both("late"), [2, 2]);
});

test("Guarantee (git): A return never syncs somebody else's commit, and calls people instead", async () => {
  await deploy("waits", "manual");
  const card = await run("scale marketing/waits 3 for 1h");
  const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: waits, namespace: marketing }\n";
  repository.push("main", { "apps/waits/settings.yaml": settings });
  await say(`cancel ${ownId(card)}`);
  await heard(/NOT returned yet.*commits that wait in Git.*scale \S+waits 2/s);
  await waitFor("the call", () => told(card, new RegExp(`${ana}.*${ben}.*NOT returned`, "s")).length === 1);
  assert.deepEqual(both("waits"), [3, 3]);
  assert.equal(objects.get({ kind: "ConfigMap", namespace: "marketing", name: "waits" }) ?? null, null);
  objects.put({ ...env.app("waits"), operation: { sync: { revision: repository.get("main").id } } });
  await env.settled("waits");
  await pass(2 * minuteMs);
  await soon(card, /Returned and verified/);
  assert.deepEqual(both("waits"), [2, 2]);
});

test("a value that somebody has committed since stays, although the cluster does not have it yet", async () => {
  await deploy("changed");
  const card = await run("scale marketing/changed 3 for 1h");
  const letArgoGo = await env.holdArgo();
  const path = manifestPath("changed");
  repository.push("main", { [path]: repository.read("main", path)?.replace("replicas: 3", "replicas: 4") ?? "" });
  await say(`cancel ${ownId(card)}`);
  await soon(card, /Somebody has changed replicas since/).finally(letArgoGo);
  assert.equal(inGit("changed"), 4);
});

test("keeping a committed value writes nothing, and still meets the rules of its repository", async () => {
  await deploy("kept");
  const card = await run("scale marketing/kept 3 for 1h");
  for (const end of ["", " for 4h"]) assert.match(await say(`scale marketing/kept 3${end}`), /Not for so long/);
  await say(`cancel ${ownId(card)}`);
  await soon(card, /Returned and verified/);
});

test("a return does not fall back to a patch when the owner is gone", async () => {
  await deploy("orphan");
  const card = await run("scale marketing/orphan 3 for 1h");
  objects.delete({ kind: "Application", namespace: "argocd", name: "orphan" });
  await say(`cancel ${ownId(card)}`);
  await heard(/orphan.*NOT returned yet.*went through Git/s);
  assert.deepEqual(both("orphan"), [3, 3]);
});

test("Guarantee (delivery): A timed upgrade is returned by another upgrade, and no patch takes it over", async () => {
  installRelease(env, webChart("charted"));
  await waitFor("its pods", () => numberAt(objects.get(shop("charted")), 0, "status", "availableReplicas") === 2);
  const inRelease = () => /replicas"?: (\d+)/.exec(storedRelease(env, "shop", "charted").manifest)?.[1];
  const card = await run("scale shop/charted 3 for 1h --via helm");
  assert.equal(inRelease(), "3");
  assert.match(await say("scale shop/charted 4 for 1h --via cluster"), /for a time in Helm.*would go to the cluster/);
  await say(`cancel ${ownId(card)}`);
  await soon(card, /Returned and verified/);
  assert.deepEqual([inRelease(), at(objects.get(shop("charted")), "spec", "replicas")], ["2", 2]);
});

/** A release comes while a value is set for a time. Returns the card of the rollback after the return. */
async function rollBackAfterReturn(timed: string, release: string, target: string): Promise<string> {
  const card = await run(timed);
  await run(release);
  await say(`cancel ${ownId(card)}`);
  await soon(card, /Returned and verified/);
  assert.match(await say(`rollback ${target} --dry-run`), /skips revision 3.*original value in its place/s);
  return (await run(`rollback ${target}`)).text;
}

test("a rollback by commit goes to the release before, without the expired value", async () => {
  await deploy("released");
  const original = manifestOf("released", "v1");
  const image = /image: (\S+):v1/.exec(original)?.[1];
  const target = "marketing/released";
  const title = await rollBackAfterReturn(
    `set env ${target} TRACE=on for 1h`,
    `set image ${target} app=${image}:v2`,
    target,
  );
  assert.match(title, /revision 4 to 1 .*by pull request/);
  assert.equal(repository.read("main", manifestPath("released")), original);
});

test("a rollback upgrades a Helm release whose previous revision has an expired value", async () => {
  const chart = webChart("leveled");
  const path = [...podSpecPath, "containers", { name: "app" }, "env"];
  const workload = applyEdits(chart.objects[0] ?? {}, [
    { path, after: [{ name: "LEVEL", value: "{{ .Values.level }}" }] },
  ]);
  installRelease(env, { ...chart, objects: [workload], defaults: { ...chart.defaults, level: "info" } });
  await waitFor("its pods", () => numberAt(objects.get(shop("leveled")), 0, "status", "availableReplicas") === 2);
  const title = await rollBackAfterReturn(
    "set env shop/leveled LEVEL=debug for 1h --via helm",
    "set image shop/leveled app=registry.example/leveled:v2 --via helm",
    "shop/leveled",
  );
  assert.match(title, /by helm upgrade/);
  assert.match(storedRelease(env, "shop", "leveled").manifest, /leveled:v1.*info/s);
  assert.match(
    await say("helm rollback leveled 2 -n shop --dry-run"),
    /LEVEL of app .* only for a time.*would now stay/,
  );
});

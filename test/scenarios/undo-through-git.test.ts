// Tests `--undo-if-worse` where the change is a commit: when its undo is merged and synced, and each case where it is not.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import type { Message } from "../../demo/slack/records.ts";
import { numberAt } from "../../src/core/json/json.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { approve, idOf, messageText, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { thread, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, eve } from "../support/test-env.ts";
import { cardSaying, crashOnePod, failPulls } from "../support/undo-if-worse.ts";

const automated = ["plain", "neighbour", "back", "field", "hooked", "late", "halted", "crash", "kept", "restarted"];
const manual = ["manual", "waits", "behind", "patched"];
const names = [...automated, ...manual];
const hookPath = "apps/hooked/hook.yaml";
const hook = (value: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: migrate\n  annotations: { argocd.argoproj.io/hook: PreSync }\ndata: { step: ${value} }\n`;
const settings = (name: string) => ({
  [`apps/${name}/settings.yaml`]: `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name}, namespace: marketing }\n`,
});

const env = await startCommitRuns({
  files: {
    ...Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
    [hookPath]: hook("one"),
  },
  // The other images start well, and their tests fail the pulls after their own steps. So no verdict can come before those.
  imageTrouble: { [imageOf("plain", "bad")]: "missing" },
});
const { repository, clock } = env;
await env.start();

const command = (name: string) => `set image marketing/${name} app=${imageOf(name, "bad")} --undo-if-worse`;
const inMain = (name: string) => /:(\w+)\n$/.exec(repository.read("main", manifestPath(name)) ?? "")?.[1];
const soon = (card: Message, text: RegExp) => withFastTime(clock, cardSaying(env, card, text));

/** Each round of the fake Argo CD renders all apps, so this removes those of earlier tests. */
async function deploy(name: string): Promise<void> {
  repository.protections.delete("main");
  const { objects } = env.cluster;
  for (const { metadata } of objects.list("Application", "argocd"))
    if (names.includes(metadata.name))
      objects.delete({ kind: "Application", namespace: "argocd", name: metadata.name });
  const app = applicationOf(name, manual.includes(name) ? "manual" : "automated");
  objects.put({ ...app, operation: { sync: { revision: repository.get("main").id } } });
  await env.settled(name);
}

const loseImage = (name: string): void => failPulls(env, name, "marketing");
const thirdPod = (name: string): Promise<void> =>
  waitFor("the third pod", () => numberAt(env.deployment(name), 0, "status", "availableReplicas") === 3);

async function approveRelease(name: string, shown: RegExp): Promise<Message> {
  await deploy(name);
  const card = await requestChange(env, ana, command(name));
  assert.match(messageText(card), shown);
  await approve(env, ben, card);
  return card;
}

/** Resolves when the bad image runs, and has done no harm yet. */
async function release(name: string, shown = /Undo if worse/): Promise<Message> {
  const card = await approveRelease(name, shown);
  await cardSaying(env, card, /Done and verified/);
  await env.idle();
  return card;
}

/** The undo's pull request waits for the check `ci`. */
async function proposedUndo(name: string) {
  const card = await release(name);
  repository.protections.set("main", { checks: ["ci"] });
  loseImage(name);
  const find = () => repository.pullRequests.find(({ body }) => body.includes(`Automatic-undo-of: ${idOf(card)}`));
  await withFastTime(clock, waitFor("the undo's pull request", find));
  const pull = find() ?? assert.fail();
  return { card, pull, pass: () => repository.setCheck(pull.head, "ci", "passed") };
}

async function assertNotUndone(name: string, card: Message, why: RegExp): Promise<void> {
  assert.match(await soon(card, /NOT undone/), why);
  const isCalled = () =>
    thread(env, card).some((one) => new RegExp(`${ana}.*${ben}.*NOT undone`, "s").test(messageText(one)));
  await waitFor("the call of people", isCalled);
  assert.deepEqual([inMain(name), env.image(name)], ["bad", imageOf(name, "bad")]);
}

test("Guarantee (git): A commit that makes things worse is undone by another, which was approved with it", async () => {
  const card = await approveRelease(
    "plain",
    /Undo if worse.*plain:v1.*by pull request.*into main of acme\/deploy: apps\/plain\/deployment.yaml.*plain:bad → \S*plain:v1/s,
  );
  await soon(card, /Undone and verified by r-/);
  assert.equal(repository.read("main", manifestPath("plain")), manifestOf("plain", "v1"));
  assert.equal(env.image("plain"), imageOf("plain", "v1"));
});

test("a scale is undone too, and the bot syncs that where the app does not sync by itself", async () => {
  await deploy("manual");
  const card = await requestChange(env, ana, "scale marketing/manual 3 --undo-if-worse");
  await approve(env, ben, card);
  await cardSaying(env, card, /Done and verified/);
  crashOnePod(env, "manual", "marketing");
  assert.match(await soon(card, /Undone and verified by r-|NOT undone|No undo/), /Undone and verified/);
  assert.equal(repository.read("main", manifestPath("manual")), manifestOf("manual", "v1"));
  assert.equal(numberAt(env.deployment("manual"), 0, "spec", "replicas"), 2);
});

test("a commit to other objects and fields, which the app deploys by itself, does not stop the undo", async () => {
  const card = await release("neighbour");
  const path = manifestPath("neighbour");
  const edited = (tag: string) =>
    `# A new first line.\n${manifestOf("neighbour", tag).replace("replicas: 2", "replicas: 3")}`;
  repository.push("main", {
    ...settings("neighbour"),
    [path]: edited("bad"),
  });
  await thirdPod("neighbour");
  loseImage("neighbour");
  await soon(card, /Undone and verified by r-/);
  assert.equal(repository.read("main", path), edited("v1"));
});

test("Guarantee (git): An automatic undo never syncs somebody else's commit", async () => {
  const card = await release("waits");
  repository.push("main", settings("waits"));
  loseImage("waits");
  await assertNotUndone("waits", card, /would also deploy other people's commits/);
  assert.equal(env.cluster.objects.get({ kind: "ConfigMap", namespace: "marketing", name: "waits" }) ?? null, null);
});

test("Guarantee (git): A commit is not undone after somebody has changed the same field in Git and back", async () => {
  const card = await release("back");
  const letArgoGo = await env.holdArgo();
  env.release("back", "v7");
  env.release("back", "bad");
  letArgoGo();
  loseImage("back");
  await soon(card, /(NOT undone|No undo any more): Somebody has changed the same lines of apps\/back\/deployment.yaml/);
  assert.equal(inMain("back"), "bad");
});

test("Guarantee (git): An undo leaves its card when somebody overwrites its value in Git, even if that is not deployed yet", async (t) => {
  const card = await release("field");
  t.after(await env.holdArgo());
  env.release("field", "v7");
  await soon(card, /No undo any more: Somebody has changed the same lines/);
});

test("Guarantee (git): The sync of an automatic undo reverts no manual change of its workload", async () => {
  const card = await release("patched");
  env.cluster.objects.edit({ kind: "Deployment", namespace: "marketing", name: "patched" }, { spec: { replicas: 3 } });
  await thirdPod("patched");
  loseImage("patched");
  await soon(card, /would also change other fields of \S+patched/);
  assert.equal(inMain("patched"), "bad");
});

test("Guarantee (git): A commit is not undone once a hook of its app has changed", async () => {
  const card = await release("hooked", /hook ConfigMap migrate runs again/);
  repository.push("main", { [hookPath]: hook("two") });
  loseImage("hooked");
  await assertNotUndone("hooked", card, /A hook of the app has changed/);
});

test("Guarantee (git): The pull request of an undo is closed when its window ends", async () => {
  const { card, pull } = await proposedUndo("late");
  await env.idle();
  clock.jump(11 * minuteMs);
  await assertNotUndone("late", card, /is withdrawn.*not merged in time/s);
  await waitFor("the closed pull request", () => pull.state === "closed");
});

test("Guarantee (git): A halt holds the merge of an undo back", async () => {
  const { card, pull, pass } = await proposedUndo("halted");
  await sendCommand(env, eve, "halt because something is wrong");
  pass();
  await env.slack.waitForMessage((one) => /The merge waits: .*halted/.test(messageText(one)), 60_000);
  assert.equal(pull.state, "open");
  await requestAndComplete(env, eve, "unhalt because it is fine");
  await cardSaying(env, card, /Undone and verified by r-/);
});

test("Guarantee (git): An undo whose window ends while the bot is down, between its commit and its merge, is withdrawn", async () => {
  const { card, pull, pass } = await proposedUndo("crash");
  await env.stopBot();
  pass();
  clock.jump(11 * minuteMs);
  await env.start();
  await assertNotUndone("crash", card, /is withdrawn/);
  await waitFor("the closed pull request", () => pull.state === "closed");
});

test("an undo that was due before a restart of the bot is committed once after it", async () => {
  const card = await release("restarted");
  await sendCommand(env, eve, "halt because something is wrong");
  loseImage("restarted");
  await soon(card, /is on hold/);
  await env.stopBot();
  const undos = () => repository.pullRequests.filter(({ body }) => body.includes(`Automatic-undo-of: ${idOf(card)}`));
  assert.deepEqual([undos().length, inMain("restarted")], [0, "bad"]);
  await env.start();
  await requestAndComplete(env, eve, "unhalt because it is fine");
  await soon(card, /Undone and verified by r-/);
  assert.deepEqual(
    [undos().length, inMain("restarted"), env.image("restarted")],
    [1, "v1", imageOf("restarted", "v1")],
  );
});

test("an undo can be called off until its pull request is merged", async () => {
  const { card, pull } = await proposedUndo("kept");
  await env.idle();
  assert.doesNotMatch(await sendCommand(env, ana, `cancel ${idOf(card)}`), /can't be called off/);
  await waitFor("the closed pull request", () => pull.state === "closed");
  assert.equal(inMain("kept"), "bad");
});

test("Guarantee (git): The flag is refused where the undo would need a review, or would not restore what runs", async (t) => {
  await deploy("behind");
  repository.protections.set("main", { needsReview: true });
  assert.match(await sendCommand(env, ana, command("coupons")), /could not merge the undo.*requires a review/s);
  repository.protections.delete("main");
  t.after(await env.holdArgo());
  env.release("coupons", "v1.5.0");
  assert.match(await sendCommand(env, ana, command("coupons")), /another value than the cluster/);
  repository.push("main", settings("behind"));
  const scale = "scale marketing/behind 3 --undo-if-worse";
  assert.match(await sendCommand(env, ana, scale), /also deploys what waits in Git/);
});

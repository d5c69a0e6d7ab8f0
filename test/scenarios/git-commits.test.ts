// Tests a commit straight to the branch, and the sync that the bot starts for an app that does not sync by itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { at, textAt } from "../../src/core/json/json.ts";
import { approve, requestAndComplete, requestIn, saysOf, sendCommand, waitForCardText } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { declareIncident, waitForPost } from "../support/incidents.ts";
import { faultOnce, isWriteTo, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, eve } from "../support/test-env.ts";

const env = await startCommitRuns({ delivery: "commit", sync: "manual" });
const { repository, host, cluster } = env;
await env.start();
const done = /is done and verified/;
const syncedRevision = () => textAt(env.app(), "status", "operationState", "operation", "sync", "revision");
const isSync = (entry: Parameters<ReturnType<typeof isWriteTo>>[0]) =>
  isWriteTo("applications")(entry) && entry.userAgent.includes("request/");

test("Guarantee (git): The bot syncs exactly its commit, once, after an audit event, also if the answer is lost", async () => {
  const run = await env.ask("coupons", "@all fixes #1 [skip ci]");
  repository.push("main", { "README.md": "Unrelated.\n" });
  const later = () => env.release("coupons", "v0.0.1");
  faultOnce(cluster, isSync, { dropReplyAfterEffect: true }, later);
  await run.approve();
  await run.says(done);
  const own = repository.log("main")[1];
  assert.deepEqual([syncedRevision(), env.image()], [own?.id, run.image]);
  assert.match(own?.message ?? "", /Reason: ＠all .*Requested-by: ana\nApproved-by: ben\nCountersign-Request: r-/is);
  const calls = (await run.records()).filter(({ details }) => /application/.test(String(details.object)));
  assert.deepEqual(calls.at(-2)?.code, "write.intended");
  assert.equal(calls.filter(({ details }) => details.known !== "not-written" && details.known).length, 1);
  assert.equal(calls.filter(({ code }) => code === "write.done").length, 0);
  repository.push("main", { [manifestPath("coupons")]: manifestOf("coupons", run.image.split(":")[1] ?? "") });
});

test("Guarantee (git): A commit that lands on somebody's last-moment push is not synced if that changes what is deployed", async () => {
  const [run, before] = [await env.ask(), env.image()];
  const path = "apps/coupons/settings.yaml";
  const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: coupons }\n";
  host.beforeNext("commit", () => repository.push("main", { [path]: settings }));
  await run.approve();
  await run.says(/failed.*is in main, but the bot stops here/s);
  assert.deepEqual([writesFor(cluster, run.id), env.image()], [[], before]);
  repository.push("main", {
    [path]: null,
    [manifestPath("coupons")]: manifestOf("coupons", before.split(":")[1] ?? ""),
  });
});

test("Guarantee (git): A commit is not made over somebody's last-moment change of its file", async () => {
  const [run, before] = [await env.ask(), repository.read("main", manifestPath("coupons")) ?? ""];
  host.beforeNext("commit", () => env.release("coupons", "v0.0.2"));
  await run.approve();
  await run.says(/main of acme\/deploy is unchanged.*changed after the approval/s);
  assert.deepEqual(run.writes(), []);
  repository.push("main", { [manifestPath("coupons")]: before });
});

test("Guarantee (git): The bot's sync replaces no running operation, and a halt holds it back", async () => {
  const run = await env.ask();
  const letArgoGo = await env.holdArgo();
  const operation = { sync: { revision: repository.get("main").id } };
  host.beforeNext("commit", () => cluster.objects.put({ ...env.app(), operation }));
  await run.approve();
  await run.says(/Waiting for a sync of Argo CD application coupons to end/);
  await sendCommand(env, eve, "halt because something is wrong");
  await env.slack.waitForMessage(({ text }) => /^Halt.* is done/.test(text), 60_000);
  assert.deepEqual(at(env.app(), "operation"), operation);
  letArgoGo();
  await run.says(/The sync waits: .*halted/);
  assert.deepEqual(writesFor(cluster, run.id), []);
  await requestAndComplete(env, eve, "unhalt because it is fine");
  await run.says(done);
});

test("Guarantee (git): A request of a private incident gives its commit only its id", async () => {
  const { room } = await declareIncident(env, "heron has leaked --private");
  await env.slack
    .as(ana)
    .command(room, "/ops", `set image marketing/coupons app=${imageOf("coupons", "v8")} because heron`);
  const id = requestIn((await waitForPost(env, room, /r-\w+ waits for/)).text);
  const find = () => env.slack.directMessages(ben).find(saysOf(id, "waits to be approved"));
  const card = await env.slack.waitUntil(find, "Ben's card", 60_000);
  await env.idle();
  await approve(env, ben, card);
  await waitForCardText(env, card, done);
  assert.equal(repository.get("main").message, `Countersign request ${id}\n\nCountersign-Request: ${id}\n`);
});

test("Guarantee (git): After kill -9, the bot finds its commit and makes no second one", async (t) => {
  const bot = new CrashingBot(env, Date.now, {}, { BOT_PACE: "none" });
  t.after(() => bot.end());
  await env.stopBot();
  await bot.start(1, { isLast: true });
  const run = await env.ask();
  host.beforeNext("commit", () => bot.kill());
  await Promise.all([run.approve().catch(() => undefined), bot.gone()]);
  bot.end();
  const own = repository.get("main");
  repository.push("main", { "README.md": "Later.\n" });
  await env.start();
  await run.says(done);
  assert.deepEqual([run.writes(), syncedRevision(), env.image()], [["commit"], own.id, run.image]);
});

test("a failed sync fails the request, with its reason", async () => {
  const run = await env.ask("referrals");
  const isApply = (entry: Parameters<typeof isSync>[0]) =>
    isWriteTo("referrals")(entry) && /deployments/.test(entry.path);
  faultOnce(cluster, isApply, { status: 403 });
  await run.approve();
  await run.says(/The sync of Argo CD application referrals failed\. \S/);
});

test("a cancel withdraws the bot's sync", async () => {
  const run = await env.ask();
  const letArgoGo = await env.holdArgo();
  await run.approve();
  await waitFor("the sync", () => at(env.app(), "operation"));
  await sendCommand(env, ana, `cancel ${run.id}`);
  await waitFor("its withdrawal", () => at(env.app(), "operation") === undefined);
  letArgoGo();
  assert.notEqual(env.image(), run.image);
});

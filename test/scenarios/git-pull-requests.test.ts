// Tests a commit that goes through a pull request: the wait, the checks before the merge, and every end without one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { approve, idOf, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { lineOf, pressLabel } from "../support/incidents.ts";
import { thread } from "../support/scenario-steps.ts";
import { ana, ben, chloe, eve, finn } from "../support/test-env.ts";

const env = await startCommitRuns({
  hasWebhook: false,
  settings: { mergeWithin: "2h" },
  config: (text) => text.replace("from: [payments-leads, platform]", "from: payments-leads"),
});
const { repository, host, clock } = env;
repository.protections.set("main", { checks: ["ci"] });
await env.start();

const done = /is done and verified/;
const hourMs = 3_600_000;
const inMain = (name = "coupons") => repository.read("main", manifestPath(name)) ?? "";

/** Approved, and waiting for the check `ci`. */
async function waiting(name = "coupons", before: () => void = () => undefined) {
  const run = await env.ask(name);
  before();
  await run.approve();
  await run.says(/Waiting for the checks/);
  const pull = run.findPull();
  assert.ok(pull);
  const isCleanedUp = () => waitFor("the branch's deletion", () => !repository.branches.has(run.branch));
  return { ...run, pull, pass: () => repository.setCheck(pull.head, "ci", "passed"), isCleanedUp };
}

async function assertClosed(run: Awaited<ReturnType<typeof waiting>>, why: RegExp): Promise<void> {
  await run.says(why);
  assert.doesNotMatch(await run.says(/pull request #\d+\s*is closed/), /Plan the undo|was written/);
  assert.deepEqual([run.pull.state, repository.branches.has(run.branch)], ["closed", false]);
  assert.ok(!inMain().includes(run.image));
}

test("Guarantee (git): A pull request waits for its checks and the host's review, and is done only when the pods run it", async () => {
  repository.protections.set("main", { checks: ["ci"], needsReview: true });
  const run = await waiting();
  // Past the approval's time to start, and the time for the rollout.
  await env.idle();
  clock.jump(hourMs);
  repository.push("main", { "README.md": "Unrelated.\n" });
  run.pass();
  assert.match(await run.says(/wants its own review/), /waits for its pull request.*\/pulls\/1/s);
  const letArgoGo = await env.holdArgo();
  run.pull.review = "approved";
  assert.doesNotMatch(await run.says(/Waiting for Argo CD application coupons to sync/), done);
  letArgoGo();
  assert.match(await run.says(done), /Committed.*Merged.*Synced.*Rolled out and healthy/s);
  assert.equal(env.image(), run.image);
  await run.isCleanedUp();
  assert.deepEqual(run.writes(), ["commit", "open", "merge", "deleteBranch"]);
  assert.match(await sendCommand(env, ana, "changes marketing/coupons"), new RegExp(run.id));
  const codes = (await run.records()).map(({ code }) => code).filter((code) => /^(write|pull)/.test(code));
  const [intended, merged] = ["write.intended", "pull-request.merged"];
  assert.deepEqual(codes.slice(0, 6), [intended, intended, "pull-request.opened", intended, merged, intended]);
  repository.protections.set("main", { checks: ["ci"] });
});

test("Guarantee (git): A cancel closes the pull request and deletes its branch, and nothing counts it as a change", async () => {
  const run = await waiting();
  assert.match(await sendCommand(env, ana, `cancel ${run.id}`), /is cancelled/);
  await assertClosed(run, /was cancelled/);
  const other = await waiting();
  const results = env.slack.messages("#general").filter(({ text }) => text.includes(run.id));
  assert.ok(results.length <= 1, "the clean-up posts the result again");
  assert.doesNotMatch(await sendCommand(env, ana, "changes marketing/coupons"), new RegExp(other.id));
  repository.setCheck(other.pull.head, "ci", "failed");
  await assertClosed(other, /The checks of pull request #\d+ failed/);
  assert.doesNotMatch(await sendCommand(env, ana, "changes marketing/coupons"), new RegExp(other.id));
});

test("Guarantee (git): A request that ends between its branch and its pull request leaves no branch", async () => {
  const run = await env.ask();
  host.beforeNext("commit", () => Object.assign(repository, { isWritable: false }));
  await run.approve();
  await run.says(/main of acme\/deploy is unchanged/);
  assert.ok(repository.branches.has(run.branch));
  repository.isWritable = true;
  await waitFor("the branch's deletion", () => !repository.branches.has(run.branch));
  assert.deepEqual(run.writes(), ["commit", "deleteBranch"]);
});

test("Guarantee (git): A pull request that is not merged in time is closed", async () => {
  const run = await waiting();
  await env.idle();
  clock.jump(2 * hourMs);
  await assertClosed(run, /was not merged in time/);
});

test("Guarantee (git): A pull request that somebody pushed to, even at the last moment, or gave another base is not merged", async () => {
  const pushed = await waiting();
  host.beforeNext("merge", () => {
    repository.setCheck(repository.push(pushed.branch, { "extra.yaml": "{}" }).id, "ci", "passed");
  });
  pushed.pass();
  await assertClosed(pushed, /Somebody pushed to pull request/);
  const moved = await waiting();
  const other = repository.push("other", { "other.txt": "" });
  moved.pull.base = "other";
  await assertClosed(moved, /Somebody changed the base branch/);
  assert.equal(repository.get("other"), other);
});

test("Guarantee (git): A pull request is not merged once what it would deploy has changed", async () => {
  const run = await waiting();
  const path = "apps/coupons/hook.yaml";
  const metadata = "{ name: migrate, annotations: { argocd.argoproj.io/hook: PreSync } }";
  const changed = { [path]: `apiVersion: v1\nkind: ConfigMap\nmetadata: ${metadata}\n` };
  const { id } = repository.push("main", changed, { message: "Migrate\n\nFor the sale.", author: "Dana" });
  run.pass();
  const named = `Commit ${id.slice(0, 7)} “Migrate” by Dana changed a hook of coupons`;
  await assertClosed(run, new RegExp(`changed after the approval. ${named}`));
  repository.push("main", { [path]: null });
  await pressLabel(env, ana, run.card, "Request it again");
  const again = await env.card((one) => one.ts > run.card.ts && /coupons.*waits to be approved/.test(one.text));
  assert.match(lineOf(again), new RegExp(`(?=.*${run.image})(?=.*it is time)`, "s"));
  await sendCommand(env, ana, `cancel ${idOf(again)}`);
});

test("Guarantee (git): Two services of an app that syncs by itself can be released together", async () => {
  repository.push("main", { "apps/coupons/stamps.yaml": manifestOf("stamps", "v1") });
  const { metadata, ...app } = env.app();
  const annotations = { "argocd.argoproj.io/refresh": "normal" };
  env.cluster.objects.put({ ...app, metadata: { ...Object(metadata), annotations } });
  await env.settled();
  const runs = [await waiting("coupons"), await waiting("stamps")];
  for (const run of runs) run.pass();
  for (const run of runs) await Promise.all([run.says(done), run.isCleanedUp()]);
  assert.deepEqual([env.image("coupons"), env.image("stamps")], [runs[0]?.image, runs[1]?.image]);
});

test("Guarantee (git): A pull request is not merged once its approvals no longer count", async (t) => {
  const run = await waiting();
  await env.idle();
  env.slack.setUsergroup("S0PAYLEAD", { users: [chloe, finn] });
  t.after(() => {
    env.slack.setUsergroup("S0PAYLEAD", { users: [ben, chloe, finn] });
    clock.jump(hourMs);
  });
  // The bot takes an answer of Slack's from the last few seconds as current.
  clock.jump(30_000);
  run.pass();
  await assertClosed(run, /approvals no longer count/);
});

test("Guarantee (git): A halt or a freeze holds a merge back", async () => {
  const run = await waiting();
  await requestAndComplete(env, eve, "freeze production/marketing --name sale because it is busy");
  run.pass();
  await run.says(/The merge waits: .*frozen/);
  await sendCommand(env, eve, "halt because something is wrong");
  await run.says(/The merge waits: .*halted/);
  await requestAndComplete(env, eve, "unfreeze sale because it is over");
  assert.deepEqual(run.writes(), ["commit", "open"]);
  await requestAndComplete(env, eve, "unhalt because it is fine");
  await run.says(done);
  await run.isCleanedUp();
});

test("Guarantee (git): After lost answers and a restart, there is one commit, one pull request and one merge", async () => {
  const run = await waiting("coupons", () => {
    for (const write of ["commit", "open", "merge"] as const) host.loseNextAnswer(write);
  });
  await env.stopBot();
  run.pass();
  await env.start();
  await run.says(done);
  await run.isCleanedUp();
  assert.deepEqual(run.writes(), ["commit", "open", "merge", "deleteBranch"]);
});

test("Guarantee (git): A commit that copies the bot's trailer and edit, and changes more, is not taken for the bot's", async () => {
  const run = await env.ask();
  host.loseNextAnswer("commit", "before");
  await run.approve();
  await waitFor("the lost call", async () => (await run.records()).some(({ code }) => code === "write.failed"));
  const files = { [manifestPath("coupons")]: manifestOf("coupons", run.image.split(":")[1] ?? ""), "extra.yaml": "{}" };
  const forged = repository.push(run.branch, files, { message: `Forged\n\nCountersign-Request: ${run.id}\n` });
  clock.jump(40_000);
  await run.says(/main of acme\/deploy is unchanged/);
  assert.deepEqual([run.writes(), repository.get(run.branch)], [[], forged]);
});

test("Guarantee (git): While a merge may still land, no other request merges into that branch, also after a cancel", async () => {
  const [first, second] = [await waiting("coupons"), await waiting("referrals")];
  host.loseNextAnswer("merge", "before");
  first.pass();
  await first.says(/has not confirmed the merge/);
  await sendCommand(env, ana, `cancel ${first.id}`);
  second.pass();
  await second.says(/Another request is changing the same branch/);
  // The call lands late.
  repository.merge(first.pull);
  assert.match(await first.says(/too late to close it/), /The bot merged pull request/);
  await waitFor("the notice", () => thread(env, first.card).some(({ text }) => text.includes("too late")));
  await second.says(done);
  await Promise.all([first.isCleanedUp(), second.isCleanedUp(), env.settled()]);
});

test("the bot follows a pull request that somebody else merges, unless it has other commits", async () => {
  const run = await waiting();
  repository.merge(run.pull, "squash");
  await run.says(done);
  assert.ok((await run.records()).some(({ details }) => /^Somebody else merged/.test(String(details.says))));
  const pushed = await waiting();
  repository.push(pushed.branch, { "extra.txt": "" });
  repository.merge(pushed.pull);
  await pushed.says(/failed.*with commits that nobody approved here/s);
});

test("a later pause ends the wait, and closes the pull request", async () => {
  const run = await waiting("referrals");
  const pause = await requestChange(env, ana, "pause marketing/referrals");
  await approve(env, ben, pause);
  await assertClosed(run, /was superseded/);
});

// Tests whole requests under the rules that companies put on a branch, on the fake GitHub.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeGithubRepositories } from "../../demo/fakes/github-repositories/fake.ts";
import type { FakeProtection } from "../../demo/fakes/system/git/fake-repository.ts";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { approve, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { ana, ben } from "../support/test-env.ts";

const env = await startCommitRuns({
  gitHost: ["github-repositories", fakeGithubRepositories],
  settings: {
    mergeQueue: true,
    checksStartWithin: "0s",
    ignoreChecks: "TITLE",
    titleTemplate: "chore({workload}): {summary}",
    branchTemplate: "deploy/{workload}-{id}",
  },
});
const { repository, host } = env;
await env.start();

const done = /is done and verified/;
const lastPull = () => repository.pullRequests.at(-1) ?? assert.fail("no pull request");
const isCleanedUp = () => waitFor("the branch's deletion", () => !repository.branches.has(lastPull().branch));

async function approvedUnder(rules: FakeProtection, shown: RegExp, before = () => {}) {
  repository.protections.set("main", rules);
  const run = await env.ask();
  assert.match(messageText(run.card), shown);
  before();
  await run.approve();
  return run;
}

test("a pull request follows the templates, is brought up to date, and is merged despite a replaced run and an ignored check", async () => {
  const run = await approvedUnder({ checks: ["ci"], needsUpToDate: true }, /The branch requires the check ci/, () => {
    for (const write of ["commit", "open"] as const) host.loseNextAnswer(write);
  });
  await run.says(/Waiting for the checks/);
  const pull = lastPull();
  assert.equal(pull.branch, `deploy/coupons-${run.id}`);
  assert.match(pull.title, /^chore\(coupons\): set image to v[\w.]+$/);
  const [first, onto] = [pull.head, repository.push("main", { "README.md": "Unrelated.\n" }).id];
  await waitFor("the update", () => pull.head !== first);
  assert.deepEqual(repository.get(pull.head).parents, [first, onto]);
  for (const [name, state] of [
    ["ci", "failed"],
    ["ci", "passed"],
    ["title", "failed"],
  ] as const)
    repository.setCheck(pull.head, name, state);
  await run.says(done);
  await isCleanedUp();
  assert.deepEqual([env.image(), repository.read("main", "README.md")], [run.image, "Unrelated.\n"]);
});

test("a change goes through the merge queue, also after a lost answer and a restart", async () => {
  const run = await approvedUnder({ hasQueue: true }, /The branch has a merge queue/, () =>
    host.loseNextAnswer("enqueue"),
  );
  await run.says(/It is in the merge queue/);
  await env.stopBot();
  await env.start();
  repository.merge(lastPull());
  await run.says(done);
  await isCleanedUp();
  assert.deepEqual([run.writes(), env.image()], [["commit", "open", "enqueue", "deleteBranch"], run.image]);
});

test("Guarantee (git): A cancel takes a pull request out of the merge queue, or the card says that it came too late", async () => {
  const run = await approvedUnder({ hasQueue: true }, /merge queue/);
  await run.says(/It is in the merge queue/);
  await sendCommand(env, ana, `cancel ${run.id}`);
  await run.says(/is closed/);
  assert.deepEqual(run.writes(), ["commit", "open", "enqueue", "dequeue", "close", "deleteBranch"]);
  const late = await approvedUnder({ hasQueue: true }, /merge queue/);
  await late.says(/It is in the merge queue/);
  host.beforeNext("dequeue", () => repository.merge(lastPull()));
  assert.doesNotMatch(await sendCommand(env, ana, `cancel ${late.id}`), /Nothing (was|is) changed/);
  assert.match(await late.says(/too late/), /The merge queue merged pull request.*will still be deployed/s);
  await late.says(/What it merged is what was approved/);
  await Promise.all([isCleanedUp(), env.settled()]);
});

test("the card says so if what the queue has merged after a cancel is not what was approved", async () => {
  const run = await approvedUnder({ hasQueue: true }, /merge queue/);
  await run.says(/It is in the merge queue/);
  // Of two objects with one name, Argo CD takes the last.
  const path = "apps/coupons/other.yaml";
  host.beforeNext("dequeue", () => {
    repository.push("main", { [path]: manifestOf("coupons", "v7") });
    repository.merge(lastPull());
  });
  await sendCommand(env, ana, `cancel ${run.id}`);
  assert.match(await run.says(/too late/), /is not what was approved/);
  repository.push("main", { [path]: null });
  await Promise.all([isCleanedUp(), env.settled()]);
});

test("Guarantee (git): A rule that the bot can't meet refuses a change before anybody votes, and a rollback takes another way", async () => {
  repository.protections.set("main", { needsSignatures: true });
  const before = host.writes.length;
  const answer = await sendCommand(env, ana, `set image marketing/coupons app=${imageOf("coupons", "v8")}`);
  assert.match(answer, /can't change main of acme\/deploy: the branch takes only signed commits.*app.*suspend/s);
  assert.match(
    await sendCommand(env, ana, "rollback marketing/coupons --dry-run"),
    /by sync.*No commit: .*signed commits/s,
  );
  assert.equal(host.writes.length, before);
});

test("under a required review, an app without automatic sync is rolled back by a sync", async (t) => {
  repository.protections.set("main", { needsReview: true });
  const spec = mapAt(env.app(), "spec");
  env.cluster.objects.put({ ...env.app(), spec: { ...spec, syncPolicy: {} } });
  t.after(() => void env.cluster.objects.put({ ...env.app(), spec }));
  const answer = await sendCommand(env, ana, "rollback marketing/coupons --dry-run");
  assert.match(answer, /by sync.*No commit: it may have to wait for somebody.*requires a review/s);
});

test("a rollback does not wait for the host's review, and its pull request does", async () => {
  repository.protections.set("main", { needsReview: true });
  const [bad, known] = [env.image(), repository.pullRequests.length];
  const card = await requestChange(env, ana, "rollback marketing/coupons because it is broken");
  assert.match(
    messageText(card),
    /now, and then in Git.*rolled back at once\. Git follows by pull request\.\n.*requires a review/s,
  );
  await approve(env, ben, card);
  await waitFor("the rollback", () => env.image() !== bad && repository.pullRequests.length > known);
  assert.ok(repository.read("main", manifestPath("coupons"))?.includes(bad));
  lastPull().review = "approved";
  await isCleanedUp();
  assert.ok(repository.read("main", manifestPath("coupons"))?.includes(env.image()));
});

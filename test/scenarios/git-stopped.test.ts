// Tests the cards of requests that stop halfway through Git, and a rollback that adds and removes fields.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { approve, requestAndComplete, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { startCommitRuns } from "../support/commit-runs.ts";
import { lineOf, pressLabel, waitForEphemeral } from "../support/incidents.ts";
import { ana, ben } from "../support/test-env.ts";

const withVariable = `${manifestOf("fields", "v1")}          env:\n            - name: MODE\n              value: "no"\n`;
const env = await startCommitRuns({
  delivery: "commit",
  files: {
    ...Object.fromEntries(["manual", "urgent"].map((name) => [manifestPath(name), manifestOf(name, "v1")])),
    [manifestPath("fields")]: withVariable,
  },
  apps: [applicationOf("manual", "manual"), applicationOf("urgent", "automated"), applicationOf("fields", "automated")],
});
await env.start();
const inGit = (name: string) => env.repository.read("main", manifestPath(name));

test("Guarantee (git): A request that ends after its commit says that it will be deployed, and offers the revert", async () => {
  const [run, before] = [await env.ask(), env.image()];
  const letArgoGo = await env.holdArgo();
  await run.approve();
  await run.says(/Waiting for .* to sync/);
  const stays = /Commit \w{7} is in main and will still be deployed/;
  const answer = await sendCommand(env, ana, `cancel ${run.id}`);
  assert.match(answer, stays);
  assert.match(answer, /is no longer watched/);
  assert.doesNotMatch(await run.says(stays), /skipped|superseded/i);
  const press = () => pressLabel(env, ana, run.card, "Plan the revert");
  const revert = await waitForEphemeral(env, ana, /Git is ahead of the cluster/, press);
  assert.match(lineOf(revert), new RegExp(`Commit to main.*\\+ image: ${before}`, "s"));
  const request = pressablesOf(revert.blocks).find(({ label }) => label === "Request it");
  assert.match(request?.value ?? "", new RegExp(`^set image \\S+ app=${before}$`));
  letArgoGo();
  await env.settled();
  assert.equal(env.image(), run.image);
});

test("Guarantee (git): A request whose commit is taken back before the sync ends, and names who did that", async () => {
  const [run, before] = [await env.ask(), inGit("coupons") ?? ""];
  const letArgoGo = await env.holdArgo();
  await run.approve();
  await run.says(/Waiting for .* to sync/);
  const { id } = env.repository.push(
    "main",
    { [manifestPath("coupons")]: before },
    { message: "Revert", author: "Dana" },
  );
  await env.idle();
  env.clock.jump(5_000);
  const ended = await run.says(new RegExp(`Commit ${id.slice(0, 7)} “Revert” by Dana took back the change`));
  assert.doesNotMatch(ended, /will still be deployed|next sync|Plan the/);
  letArgoGo();
});

test("without automatic sync, the card names the app whose next sync deploys the commit", async () => {
  const run = await env.ask("manual");
  const letArgoGo = await env.holdArgo();
  await run.approve();
  await run.says(/Waiting for .* sync/);
  await sendCommand(env, ana, `cancel ${run.id}`);
  assert.doesNotMatch(await run.says(/is in main\. The next sync of manual deploys it.*Plan the revert/s), /skipped/i);
  letArgoGo();
});

test("the commit of rollback --now can be tried again from its failed card", async () => {
  env.release("urgent", "v2");
  await env.settled("urgent");
  const card = await requestChange(env, ana, "rollback marketing/urgent --now");
  env.host.beforeNext("commit", () => env.release("urgent", "v3"));
  await approve(env, ben, card);
  await waitForCardText(env, card, /failed/);
  assert.deepEqual([env.image("urgent"), inGit("urgent")], [imageOf("urgent", "v1"), manifestOf("urgent", "v3")]);
  const revisionWith = (tag: string) =>
    env.cluster.objects.list("ReplicaSet", "marketing").find((one) => JSON.stringify(one).includes(`urgent:${tag}`))
      ?.metadata.name;
  const failed = env.slack.messages(card.channel).find(({ ts }) => ts === card.ts);
  assert.ok(JSON.stringify(failed).includes(`--to ${revisionWith("v1")} because`));
  // Like Flux without `status.history`, the app now lists no commit that had these values.
  const app = env.app("urgent");
  env.cluster.objects.put({ ...app, status: { ...Object(app.status), history: [] } }, "kubectl");
  assert.deepEqual(Object(env.app("urgent").status).history, []);
  await pressLabel(env, ana, card, "Try the commit again");
  const again = await env.card((one) => one.ts !== card.ts && /urgent.*by commit waits to be approved/.test(one.text));
  assert.doesNotMatch(lineOf(again), /not known to have had/);
  await env.idle();
  await approve(env, ben, again);
  const done = await waitForCardText(env, again, /is done and verified/);
  assert.match(done, /is in main\. The app is suspended, and the cluster has the values/);
  assert.deepEqual([env.image("urgent"), inGit("urgent")], [imageOf("urgent", "v1"), manifestOf("urgent", "v1")]);
  assert.doesNotMatch(done, /Try the commit again/);
  const byName = () => sendCommand(env, ana, `rollback marketing/urgent --to ${revisionWith("v2")}`);
  const refused = await waitForEphemeral(env, ana, /does not run/, byName);
  assert.match(JSON.stringify(refused.blocks), /"value":"rollback \S+urgent --to 2"/);
});

test("a rollback commits a variable that the revision had, and removes a limit that it lacked", async () => {
  const limited = `${manifestOf("fields", "v2")}          resources:\n            limits:\n              memory: 1Gi\n`;
  env.repository.push("main", { [manifestPath("fields")]: limited });
  await env.settled("fields");
  assert.match(await requestAndComplete(env, ana, "rollback marketing/fields"), /by commit/);
  assert.equal(inGit("fields"), withVariable);
});

test("a dry run is requested by its button, and a hot fix is kept by the button of its card", async () => {
  await requestAndComplete(env, ana, "suspend fields for 1h");
  const ask = () => sendCommand(env, ana, "scale marketing/fields 3 --dry-run because it is the sale");
  await pressLabel(env, ana, await waitForEphemeral(env, ana, /Dry run/, ask), "Request it");
  const card = await env.card(({ text }) => /fields.*to 3 replicas waits to be approved/.test(text));
  assert.match(lineOf(card), /it is the sale/);
  await env.idle();
  await approve(env, ben, card);
  await waitForCardText(env, card, /is done and verified/);
  await pressLabel(env, ana, card, "Keep it: plan a commit");
  const commit = await env.card(({ text }) => /fields.*3 replicas, by commit waits to be approved/.test(text));
  assert.match(lineOf(commit), /2 in Git and 3 in the cluster/);
});

// Tests when the suspension after a rollback ends by itself, where the bot can render the app's repository.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { hourMs, minuteMs } from "../../src/core/time/duration.ts";
import { isSuspended } from "../../src/kubernetes/gitops/app.ts";
import { approve, requestAndComplete, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { startCommitRuns } from "../support/commit-runs.ts";
import { eventually, freezeMarketing, staysBecause } from "../support/held-apps.ts";
import { waitForPost } from "../support/incidents.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { ana, ben } from "../support/test-env.ts";
import { cardSaying, crashOnePod, withRules } from "../support/undo-if-worse.ts";

const names = ["urgent", "synced", "undone"];
const noCommits = { name: "no-commits", when: { names: "synced", repositories: "*" }, deny: "Not by commit." };
const env = await startCommitRuns({
  delivery: "commit",
  files: Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
  apps: names.map((name) => applicationOf(name, "automated")),
  config: (text) => withRules(text, noCommits),
});
await env.start();

const pass = (ms: number) => jumpWhenIdle(env, env.clock, () => ms);
const stays = async (name: string, why: RegExp): Promise<void> => {
  await staysBecause(env, env.clock, `marketing/${name}`, why);
  assert.deepEqual([isSuspended(env.app(name)), env.image(name)], [true, imageOf(name, "v1")]);
};
const fetched = (name: string, { id }: { readonly id: string }) =>
  eventually("Argo CD has read the commit", () => JSON.stringify(env.app(name).status).includes(id));

async function resumesWith(name: string, tag: string): Promise<void> {
  await pass(2 * minuteMs);
  await waitForPost(env, "#general", new RegExp(`${name} syncs by itself again`));
  await env.settled(name);
  assert.deepEqual([isSuspended(env.app(name)), env.image(name)], [false, imageOf(name, tag)]);
}

test("Guarantee (git): After rollback --now without its commit, the app is resumed only on proof, and not in a halt or a freeze", async () => {
  env.release("urgent", "v2");
  await env.settled("urgent");
  const card = await requestChange(env, ana, "rollback marketing/urgent --now");
  const rescaled = manifestOf("urgent", "v2").replace("replicas: 2", "replicas: 3");
  env.host.beforeNext("commit", () => env.repository.push("main", { [manifestPath("urgent")]: rescaled }));
  await approve(env, ben, card);
  await waitForCardText(env, card, /failed/);
  await pass(2 * hourMs);
  await stays("urgent", /may still have the bad release/);

  await fetched("urgent", env.repository.push("main", { [manifestPath("urgent")]: "kind: [" }));
  await stays("urgent", /can't tell whether its source/);
  await waitForPost(env, "#general", /U0ANA0001.*urgent stays suspended.*The source has changed since.*Unsuspend/);

  const unfreeze = await freezeMarketing(env);
  await fetched("urgent", env.release("urgent", "v3"));
  await stays("urgent", /frozen/);

  await sendCommand(env, ana, "halt because of an attack");
  await requestAndComplete(env, ana, unfreeze);
  await stays("urgent", /halted/);

  await requestAndComplete(env, ana, "unhalt");
  await resumesWith("urgent", "v3");
});

test("Guarantee (git): A rollback by sync is resumed only once Argo CD has read the fix, and the branch still has it", async () => {
  env.release("synced", "v2");
  await env.settled("synced");
  assert.match(await requestAndComplete(env, ana, "rollback marketing/synced"), /by sync/);
  await stays("synced", /may still have the bad release/);

  let letArgoGo = await env.holdArgo();
  const fix = env.release("synced", "v1");
  await pass(5 * hourMs);
  await stays("synced", /may still have the bad release/);

  await env.stopBot();
  letArgoGo();
  await fetched("synced", fix);
  letArgoGo = await env.holdArgo();
  env.release("synced", "v2");
  await env.start();
  await stays("synced", /may still have the bad release.*The source has changed/s);

  letArgoGo();
  await fetched("synced", env.release("synced", "v3"));
  await resumesWith("synced", "v3");
});

test("Guarantee (git): The end of a suspension does not deploy what an automatic undo has taken back", async () => {
  await requestAndComplete(env, ana, "suspend undone for 1h");
  await fetched("undone", env.release("undone", "v2"));
  const card = await requestChange(
    env,
    ana,
    `set image marketing/undone app=${imageOf("undone", "v2")} --undo-if-worse`,
  );
  await approve(env, ben, card);
  await waitForCardText(env, card, /is done and verified/);
  crashOnePod(env, "undone", "marketing");
  await cardSaying(env, card, /Undone/);
  await pass(2 * hourMs);
  await stays("undone", /may still have the bad release/);

  await fetched("undone", env.release("undone", "v3"));
  await resumesWith("undone", "v3");
});

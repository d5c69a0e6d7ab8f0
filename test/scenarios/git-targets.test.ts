// Tests a commit whose image also feeds a hook, a CronJob and an init container, with the whole bot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestPath } from "../../demo/git/seed.ts";
import {
  approve,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";
import { cardSaying, crashOnePod } from "../support/undo-if-worse.ts";

const pod = "{ spec: { restartPolicy: Never, containers: [{ name: job, image: *image }] } }";
const manifests = (tag: string): string => `apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: flyers }
    spec:
      selector: { matchLabels: { app: flyers } }
      template:
        metadata: { labels: { app: flyers } }
        spec:
          containers:
            - name: app
              image: &image ${imageOf("flyers", tag)}
          initContainers: [{ name: wait, image: *image }]
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate
      annotations: { argocd.argoproj.io/hook: PostSync }
    spec: { template: ${pod} }
  - apiVersion: batch/v1
    kind: CronJob
    metadata: { name: cleanup }
    spec: { schedule: "0 3 1 1 *", jobTemplate: { spec: { template: ${pod} } } }
`;

const rules = `  rules:
    - { name: free, when: { verbs: set image, namespaces: marketing }, replaces: two-people, allow: true }
    - { name: jobs, when: { kinds: job.batch, args: { images: "*:rc" } }, deny: No candidate migrates. }
    - { name: cron, when: { names: cleanup, args: { images: "*:beta" } }, deny: No beta cleans up. }
    - { name: init, when: { args: { images: "*wait=*:alpha" } }, deny: No alpha waits. }
`;
const setImage = (tag: string) => `set image marketing/flyers app=${imageOf("flyers", tag)}`;

test("a tag that feeds several objects", async (t) => {
  const env = await startGitTestEnv(t, {
    delivery: "commit",
    files: { [manifestPath("flyers")]: manifests("v1") },
    apps: [applicationOf("flyers", "automated")],
    config: (text) => `${oneApproval(text).replace("  rules:\n", rules)}limits: { commandsPerMinute: 1000 }\n`,
  });
  const clock = new JumpClock();
  await env.startBot({ clock, pace: noRateLimit });
  const inGit = () => env.repository.read("main", manifestPath("flyers"));
  const job = { kind: "Job", namespace: "marketing", name: "migrate" };
  const deleteHook = () => env.cluster.objects.delete(job);

  await t.test("Guarantee (git): The rules for an image hold for each object and container that gets it", async () => {
    assert.match(await sendCommand(env, ana, setImage("rc")), /No candidate migrates/);
    assert.match(await sendCommand(env, ana, setImage("beta")), /No beta cleans up/);
    assert.match(await sendCommand(env, ana, setImage("alpha")), /No alpha waits/);
  });

  await t.test("Guarantee (git): A freeze of Jobs blocks a commit that would run one", async () => {
    await requestAndComplete(
      env,
      ana,
      "freeze production/marketing --kinds job --name sale because it is busy",
      /is done/,
    );
    assert.match(await sendCommand(env, ana, setImage("v2")), /it is busy/);
    assert.doesNotMatch(await sendCommand(env, ana, "restart marketing/flyers --dry-run"), /it is busy/);
    await requestAndComplete(env, ana, "unfreeze sale because it is over", /is done/);
  });

  await t.test("Guarantee (git): A rule that lets anybody set an image lets nobody run a Job", async () => {
    const card = await requestChange(env, ana, setImage("v2"));
    const text = messageText(card);
    assert.match(text, /Job migrate will run with the new image flyers:v2\./);
    assert.match(text, /also changes the image of CronJob cleanup and container wait of flyers\./);
    assert.match(text, /The app runs Job migrate as a PostSync hook/);
    assert.doesNotMatch(text, /set by hand/);
    assert.equal(inGit(), manifests("v1"));
    // The vote holds although the hook of the last sync has gone since.
    deleteHook();
    await approve(env, ben, card);
    assert.match(await waitForCardText(env, card, /is done and verified|failed/), /is done and verified/);
    assert.equal(inGit(), manifests("v2"));
    assert.match(JSON.stringify(env.cluster.objects.get(job)?.spec), /flyers:v2/);
  });

  await t.test("a rollback says that the Job runs again", async () => {
    await env.settled("flyers");
    const card = await requestChange(env, ana, "rollback marketing/flyers");
    assert.match(
      messageText(card),
      /Job migrate will run again with the earlier image flyers:v1\..*does not take back/s,
    );
    deleteHook();
    await approve(env, ben, card);
    assert.match(await waitForCardText(env, card, /is done and verified|failed/), /is done and verified/);
    assert.equal(inGit(), manifests("v1"));
  });

  await t.test("the automatic undo takes all of them back", async () => {
    await env.settled("flyers");
    const card = await requestChange(env, ana, `${setImage("v3")} --undo-if-worse`);
    assert.match(messageText(card), /Undo if worse.*hook Job migrate runs again/s);
    deleteHook();
    await approve(env, ben, card);
    await cardSaying(env, card, /Done and verified/);
    deleteHook();
    crashOnePod(env, "flyers", "marketing");
    const end = await withFastTime(clock, cardSaying(env, card, /Undone and verified|NOT undone|No undo/));
    assert.match(end, /Undone and verified/);
    assert.equal(inGit(), manifests("v1"));
  });
});

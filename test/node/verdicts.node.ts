// Plays verdicts, undos and returns on real containers, side by side in one bot and in real time.
// Each story has its own namespace, so that none explains another's harm. The bot has only the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Story, startStories } from "./verdicts/stage.ts";

const runs = "exec sleep 9999";
const programs = {
  v1: runs,
  exits: "exit 1",
  "exits-once": `[ -e /state/ran ] || { touch /state/ran; exit 1; }; ${runs}`,
  // Later than the wait for new pods.
  picky: `[ "$MODE" = loud ] && { sleep 25; echo "invalid MODE: loud"; exit 1; }; ${runs}`,
  hungry: "sleep 25; exec dd if=/dev/zero of=/dev/null bs=200M",
  // The test creates the file, which outlasts the container.
  fragile: "until [ -e /state/crash ]; do sleep 1; done; exit 1",
};
const verified = /done and verified/i;
const ended = /done and verified|failed|not confirmed/i;

/** Releases `fragile` during a timed edit, and crashes it after the return. */
async function crashAfterReturn(story: Story, flags: string) {
  const timed = await story.change(`set env ${story.target} LOG_LEVEL=debug for 1m`);
  await story.cardSays(timed, verified);
  const release = await story.change(`set image ${story.target} app=${story.image("fragile")} ${flags}`);
  await story.cardSays(release, verified);
  await story.cardSays(timed, /Returned and verified/);
  await story.exec("touch /state/crash");
  return release;
}

async function assertRunsFirstImage(story: Story): Promise<void> {
  await story.eventually("the first image", async () => assert.match(await story.template(), /app:v1/));
  assert.doesNotMatch(await story.template(), /debug/);
}

test("verdicts, undos and returns on a real node", { concurrency: true }, async (t) => {
  const begin = await startStories(t, programs);
  await Promise.all([
    t.test("an image that exits at once is never verified", async () => {
      const story = await begin("exits", "v1");
      const card = await story.change(`set image ${story.target} app=${story.image("exits")}`);
      // If the kubelet never sees it run, the rollout hangs, and only the verdict tells.
      assert.doesNotMatch(await story.cardSays(card, /verified|keep exiting|Worse/), verified);
    }),

    t.test("an image that exits once and then runs is verified", async () => {
      const story = await begin("once", "v1");
      const card = await story.change(`set image ${story.target} app=${story.image("exits-once")}`);
      assert.match(await story.cardSays(card, ended), /verified.*stayed up for 15 s, after restarting/s);
    }),

    t.test("a setting that breaks the pods is told, and diagnose offers its undo", async () => {
      const story = await begin("mailer", "picky");
      const card = await story.change("set config mailer/settings MODE=loud");
      await story.told(card, /Worse|Needs a look|keep exiting/);
      await story.eventually("a crash loop", async () => assert.ok((await story.restarts()) >= 3));
      const diagnose = () => story.say(`diagnose ${story.target}`);
      await story.eventually("the undo", async () => assert.match(await diagnose(), /Undo|MODE=normal/));
    }),

    t.test("a fix that does not help is told at the first new kill, with the next fix", async () => {
      const story = await begin("hungry", "hungry");
      await story.eventually("two kills", async () => assert.ok((await story.restarts()) >= 2));
      const card = await story.change(`set resources ${story.target} --limits memory=96Mi`);
      const notice = await story.told(card, /Not better|not help|still/i);
      assert.ok((await story.restarts()) <= 1, "it was told after the second kill");
      assert.match(notice, /memory=192Mi/);
    }),

    t.test("the bot's own return leaves a release's undo armed", async () => {
      const story = await begin("armed", "v1");
      const release = await crashAfterReturn(story, "--undo-if-worse");
      await story.cardSays(release, /Undone and verified/);
      await assertRunsFirstImage(story);
    }),

    t.test("a rollback after a return restores the good image, without the expired value", async () => {
      const story = await begin("back", "v1");
      await crashAfterReturn(story, "");
      await story.eventually("a crash", async () => assert.ok((await story.restarts()) >= 1));
      await story.cardSays(await story.change(`rollback ${story.target}`), ended);
      await assertRunsFirstImage(story);
    }),

    t.test("a return restarts the pods, also if a pipeline has put the value back", async () => {
      const story = await begin("pipeline", "v1");
      await story.cardSays(await story.change("set config pipeline/settings MODE=maintenance for 1m"), verified);
      assert.match(await story.exec("env"), /MODE=maintenance/);
      await story.kubectl('patch configmap settings -p {"data":{"MODE":"normal"}}');
      await story.eventually("the old value", async () => assert.match(await story.exec("env"), /MODE=normal/));
    }),

    t.test("a return to a paused workload is not verified, and says why", async () => {
      const story = await begin("held", "v1");
      const card = await story.change(`set env ${story.target} MODE=x for 1m`);
      await story.cardSays(card, verified);
      await story.cardSays(await story.change(`pause ${story.target}`), verified);
      assert.doesNotMatch(await story.cardSays(card, /paused|Returned and verified/), /Returned and verified/);
      await story.told(card, /paused/);
      assert.match(await story.exec("env"), /MODE=x/);
    }),
  ]);
});

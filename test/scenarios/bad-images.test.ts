// Tests what follows from an image that has made things worse.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, oneApproval, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { cardSaying, crashOnePod, seedHealthy, setImage, withRules } from "../support/undo-if-worse.ts";

const rule = { name: "back-to-bad", when: { risks: "bad-revision" }, allow: true, replaces: "two-people" };

test("an image that made things worse", async (t) => {
  const env = await startTestEnv(t, { config: (text) => withRules(oneApproval(text), rule) });
  await seedHealthy(env, "one");
  const clock = new JumpClock();
  await env.startBot({ clock, pace: noRateLimit });
  const card = await requestChange(env, ana, setImage("one", "v2"));
  await approve(env, ben, card);
  await cardSaying(env, card, /Done and verified/);
  crashOnePod(env, "one");
  await withFastTime(clock, cardSaying(env, card, /Worse/));
  await requestAndComplete(env, ana, "restart shop/one");

  await t.test("is restored by no automatic undo, also after a restart", async () => {
    const answer = await sendCommand(env, ana, `${setImage("one", "v3")} --undo-if-worse --dry-run`);
    assert.match(answer, /web:v2 made things worse/);
    assert.doesNotMatch(answer, /Risk of the undo/);
  });

  await t.test("Guarantee (policy): A rule that allows rollbacks to a bad revision allows no bad image", async () => {
    await requestAndComplete(env, ana, setImage("one", "v3"));
    const answer = await sendCommand(env, ana, `${setImage("one", "v2")} --dry-run`);
    assert.match(answer, /bad-revision/);
    assert.match(answer, /two-people/);
    assert.doesNotMatch(answer, /back-to-bad/);
  });
});

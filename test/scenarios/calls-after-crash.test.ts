// Kills the bot while it calls approvers, and tests that the next start neither loses nor repeats a call.
import assert from "node:assert/strict";
import { test } from "node:test";
import { messageText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { ana, ben, chloe, finn, startTestEnv } from "../support/test-env.ts";

const approvers = [ben, chloe, finn];

test("Guarantee (crashes): After a crash, each approver is called once for a waiting request", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  const bot = new CrashingBot(testEnv, Date.now, {}, { BOT_PACE: "none" });
  t.after(() => bot.end());
  const calls = () => approvers.map((user) => slack.directMessages(user).map(messageText));

  // The card is posted, and the call is only a job.
  await bot.start();
  await bot.arm({ when: "after", word: "request.posted", times: 1 });
  await slack.as(ana).command("#general", "/ops", "restart cart");
  await bot.gone();
  assert.deepEqual(calls(), [[], [], []]);

  // Slack has a direct message, and the store does not know that.
  slack.failNext("chat.postMessage", { dropReplyAfterEffect: true }, 100);
  const killed = slack.waitUntil(() => calls().flat()[0], "a call", 60_000).then(() => bot.kill());
  await Promise.all([bot.start(1, { isLast: true }).catch(() => undefined), killed]);
  await bot.gone();
  slack.clearFaults();

  await testEnv.startBot();
  await slack.waitUntil(() => calls().every(({ length }) => length > 0) || undefined, "all calls", 60_000);
  await testEnv.idle();
  for (const texts of calls()) {
    assert.equal(texts.length, 1, texts.join("\n"));
    assert.match(texts[0] ?? "", /^1 request waits for you: Restart cart.*Review and approve/s);
  }
});

// Tests a bot whose machine's clock differs from Slack's.
import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { test } from "node:test";
import { messageText } from "../support/chat.ts";
import { waitForEphemeral } from "../support/incidents.ts";
import { slackClock } from "../support/slack-clock.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("a clock that is 90 s ahead of Slack's", async (t) => {
  const slackNow = (): number => slackClock.now() - 90_000;
  // A message never gets an earlier time than the one before it, so the late one comes first.
  let lateMs = 240_000;
  const testEnv = await startTestEnv(t, { slack: { clock: { ...slackClock, now: () => slackNow() - lateMs } } });
  const { slack } = testEnv;
  const setDate = ({ request, response }): void => {
    if (request.headers.host === new URL(slack.apiUrl).host)
      response.setHeader("date", new Date(slackNow()).toUTCString());
  };
  subscribe("http.server.request.start", setDate);
  t.after(() => unsubscribe("http.server.request.start", setDate));
  await testEnv.startBot();
  const mention = async (text: string): Promise<string> => {
    const say = () => slack.as(ana).say("#payments", `<@${slack.botUser}> ${text}`);
    return messageText(await waitForEphemeral(testEnv, ana, /cart|checkout/, say));
  };

  await t.test("makes no message late, and is left out of the age of one that is", async () => {
    assert.match(await mention("restart cart because it hangs"), /Slack delivered this 4m late/);
    lateMs = 0;
    const answer = await mention("restart checkout because it hangs");
    assert.match(answer, /r-\w{7}/);
    assert.doesNotMatch(answer, / late/);
  });

  await t.test("is told once, also across a restart", async () => {
    await testEnv.idle();
    await testEnv.stopBot();
    await testEnv.startBot();
    await testEnv.idle();
    const notices = slack.messages("#countersign-audit").filter(({ text }) => text.includes("sync the clock"));
    assert.equal(notices.length, 1);
    assert.match(notices[0].text, /is (89|90|91) s ahead of Slack's/);
  });
});

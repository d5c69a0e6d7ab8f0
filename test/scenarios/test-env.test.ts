// Tests what scenarios rely on: `idle` waits until the bot has caught up, and a stall fires none of its timers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { readCalendar } from "../../src/integrations/ical/read.ts";
import { stillWaitingPrefix } from "../../src/integrations/slack/receive/still-waiting.ts";
import { approve, messageText, oneApproval, requestChange, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { faultOnce, isWriteTo, seedDeployment } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, writesOf } from "../support/test-env.ts";

test("idle waits until the bot has caught up", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { slack, cluster } = testEnv;
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const cards = () => slack.messages("#platform-approvals").filter(({ threadTs }) => threadTs === undefined);
  const lastAnswer = () => messageText(slack.ephemerals(ana).at(-1) ?? { text: "", blocks: [] });
  const names = ["one", "two", "three", "four", "five"];

  await t.test("the caches have what the cluster has written", async () => {
    for (const name of names) seedDeployment(cluster, name);
    await testEnv.idle();
    assert.match(await sendCommand(testEnv, ana, "status shop/five"), /five/);
  });

  await t.test("commands are answered, and their cards posted, also beyond the rate limit's burst", async () => {
    for (const name of names) void slack.as(ana).command("#general", "/ops", `restart shop/${name} because it leaks`);
    await testEnv.idle();
    assert.match(lastAnswer(), /r-\w{7}/);
    assert.equal(cards().length, names.length);
  });

  await t.test("the job of an approved request has written", async () => {
    await approve(testEnv, ben, await requestChange(testEnv, ana, "restart shop/cart because it leaks"));
    await testEnv.idle();
    assert.ok(writesOf(cluster).some(isWriteTo("cart")));
  });

  await t.test("a thread has answered", async () => {
    let hasAnswered = false;
    void readCalendar("", { from: 0, until: 1 }).then(() => {
      hasAnswered = true;
    });
    await testEnv.idle();
    assert.ok(hasAnswered);
  });

  await t.test("an answer that the test holds back is not waited for", async () => {
    const held = Promise.withResolvers<void>();
    faultOnce(cluster, ({ path }) => path.endsWith("/shop/configmaps"), { heldUntil: held.promise });
    const before = slack.ephemerals(ana).length;
    await clock.slowDuring(async () => {
      await slack.as(ana).command("#general", "/ops", "get configmaps -n shop");
      await testEnv.idle();
    });
    assert.equal(slack.ephemerals(ana).length, before);
    held.resolve();
    await testEnv.idle();
    assert.equal(slack.ephemerals(ana).length, before + 1);
  });

  await t.test("jobs that a jump makes due are done", async () => {
    clock.jump(25 * 3_600_000);
    await testEnv.idle();
    assert.equal(cards().filter(({ text }) => /expired/.test(text)).length, names.length);
  });
});

test("a form still opens after a stall that is longer than Slack's three seconds", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "restart shop/cart because it leaks");
  await testEnv.idle();
  const pressed = testEnv.press(ben, card, "open-approve");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_100);
  await pressed;
  await testEnv.idle();
  assert.equal(testEnv.slack.modalsOf(ben).length, 1);
});

for (const [name, options, isCalledSlow] of [
  ["the default clock", {}, false],
  ["the system's clock", { clock: systemClock }, true],
] as const)
  test(`on ${name}, a stall ${isCalledSlow ? "looks" : "does not look"} like a slow cluster`, async (t) => {
    const testEnv = await startTestEnv(t);
    await testEnv.startBot({ ...options, pace: noRateLimit });
    await testEnv.idle();
    const stall = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
    faultOnce(testEnv.cluster, ({ path }) => path.endsWith("/resourcequotas"), {}, stall);
    await sendCommand(testEnv, ana, "checks daily shop");
    await testEnv.idle();
    const line = await testEnv.slack
      .waitForMessage(({ text }) => text.startsWith(stillWaitingPrefix), 0)
      .catch(() => null);
    assert.equal(line !== null, isCalledSlow);
  });

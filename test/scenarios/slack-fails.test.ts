// Tests that the bot waits and says why when Slack is down, slow or refusing, and reports a revoked token at once.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Fault } from "../../demo/slack/faults.ts";
import type { Bot } from "../../src/app/bot.ts";
import { freePort } from "../cluster/ports.ts";
import { longPause } from "../support/pause.ts";
import { recordingLog } from "../support/slack-harness.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

async function ready(port: number | null): Promise<{ readonly status: number; readonly text: string }> {
  const answer = await fetch(`http://127.0.0.1:${port}/readyz`);
  return { status: answer.status, text: await answer.text() };
}

const faults: readonly (readonly [string, Fault, number])[] = [
  ["a rate limit", { retryAfter: 1 }, 2],
  ["three statuses 500", { status: 500 }, 3],
  ["resets", { reset: true }, 3],
  ["an internal error", { error: "internal_error" }, 3],
];

for (const [name, fault, times] of faults)
  test(`${name} of every method while it starts: the bot waits and starts`, async (t) => {
    const testEnv = await startTestEnv(t);
    for (const method of ["auth.test", "users.conversations", "conversations.list", "apps.connections.open"])
      testEnv.slack.failNext(method, fault, times);
    const log = recordingLog();
    await testEnv.startBot({ log });
    assert.ok(log.told.some(({ message }) => message === "waiting for slack to start"));
    await testEnv.slack.as(ana).command("#payments", "/ops", "status checkout");
    await testEnv.slack.waitForMessage(({ ephemeralTo }) => ephemeralTo === ana);
  });

test("a start that waits says for what", async (t) => {
  const port = await freePort();
  const testEnv = await startTestEnv(t, {
    config: (text) => text.replace("  port: 0 # health", `  port: ${port} # health`),
  });
  testEnv.slack.failNext("auth.test", { retryAfter: 2 });
  let bot: Bot | null = null;
  const starting = testEnv.startBot().then((started) => {
    bot = started;
  });
  let seen = "";
  while (bot === null && !seen.includes("waits for Slack")) {
    seen = await ready(port).then(
      ({ text }) => text,
      () => "",
    );
    await longPause();
  }
  assert.match(seen, /The bot is starting and waits for Slack: rate limited for 2000 ms/);
  await starting;
});

test("a revoked token is named at once: in health, in the log, and to whoever asks", async (t) => {
  const testEnv = await startTestEnv(t);
  const log = recordingLog();
  const bot = await testEnv.startBot({ log });
  while ((await ready(bot.operationsPort)).status !== 200) await longPause();
  testEnv.slack.setApp({ installed: false });
  const end = Date.now() + 20_000;
  let seen = await ready(bot.operationsPort);
  for (; seen.status === 200 && Date.now() < end; seen = await ready(bot.operationsPort)) await longPause();
  assert.match(seen.text, /Slack rejects the bot's token \(account_inactive\).*SLACK_BOT_TOKEN/);
  assert.ok(log.told.some(({ level, message }) => level === "error" && /rejects the bot's token/.test(message)));
  await testEnv.slack.as(ana).command("#payments", "/ops", "restart checkout");
  const told = await testEnv.slack.waitForMessage(({ ephemeralTo }) => ephemeralTo === ana);
  assert.match(JSON.stringify(told.blocks), /Slack rejects the bot's token/);
  testEnv.slack.setApp({ installed: true });
  while ((await ready(bot.operationsPort)).status !== 200) await longPause();
});

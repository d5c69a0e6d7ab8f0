// Tests the message that the bot posts after its first start.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const isWelcome = ({ text }: { readonly text: string }): boolean => text.includes("Three things to try");

test("the first start posts it once, and its button answers", async (t) => {
  const env = await startTestEnv(t);
  await env.startBot({ postsWelcome: true });
  const welcome = await env.card(isWelcome);
  assert.match(JSON.stringify(welcome.blocks), /\/ops status.*\/ops diagnose NAME.*\/ops rollback NAME --dry-run/);
  await env.idle();
  await env.press(ana, welcome, "run-command");
  await env.slack.waitForMessage(({ text }) => /healthy/.test(text));
  await env.stopBot();
  await env.startBot({ postsWelcome: true });
  await sendCommand(env, ana, "restart checkout because it hangs");
  await env.card(({ text }) => text.includes("Restart checkout"));
  assert.equal(env.slack.messages("#platform-approvals").filter(isWelcome).length, 1);
});

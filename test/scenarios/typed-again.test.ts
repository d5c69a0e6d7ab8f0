// Tests that a command retyped after a Slack error gives one card, and that the second reply points to it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ask, idOf, until } from "../support/scenario-steps.ts";
import { ana, ben, chloe, startTestEnv } from "../support/test-env.ts";

const command = "rollback checkout because it crashes";

test("the second answer names the first request and its card, and there is one card", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const { slack } = testEnv;
  const type = (user: string, text: string) => slack.as(user).command("#payments", "/ops", text);
  // Both before the first has an answer: people do not wait.
  const card = ask(testEnv, command, "checkout");
  await type(ana, command);
  const id = idOf(await card);
  const told = await slack.waitForMessage(({ text }) => text.startsWith("You already requested this"));
  assert.equal(told.ephemeralTo, ana);
  assert.match(told.text, new RegExp(`${id} waits for`));
  assert.match(JSON.stringify(told.blocks), new RegExp(`archives/C0APPROVE/p\\d+|cancel ${id}`));
  const cards = () => slack.messages("#platform-approvals").filter((one) => one.threadTs === undefined);
  assert.equal(cards().length, 1);

  await testEnv.vote(ben, await card, "approve");
  await testEnv.vote(chloe, await card, "approve");
  await until(testEnv, await card, "is done and verified");
  const next = await ask(testEnv, "restart checkout because it hangs", "checkout");
  await type(ana, `cancel ${idOf(next)}`);
  await until(testEnv, next, "was cancelled");
  assert.notEqual(idOf(await ask(testEnv, "restart checkout because it hangs", "checkout")), idOf(next));
});

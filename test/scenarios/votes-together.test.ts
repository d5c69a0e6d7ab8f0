// Tests that simultaneous votes all count.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ask, until } from "../support/scenario-steps.ts";
import { ben, finn, startTestEnv } from "../support/test-env.ts";

test("two votes submitted at the same moment complete the quorum", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const card = await ask(testEnv, "scale shop/payments 5", "payments");
  for (const voter of [ben, finn]) {
    await testEnv.press(voter, card, "open-approve");
    await testEnv.slack.waitForModal(voter);
  }
  await Promise.all([ben, finn].map((voter) => testEnv.slack.as(voter).submit({})));
  const done = await until(testEnv, card, "is done and verified", 15_000);
  for (const voter of [ben, finn]) assert.ok(JSON.stringify(done.blocks).includes(voter));
});

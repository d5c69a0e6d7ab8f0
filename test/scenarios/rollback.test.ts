// Tests the main scenario: a rollback is requested in Slack, approved by two people, executed and recorded.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ana, ben, finn, startTestEnv, writesOf } from "../support/test-env.ts";

test("a rollback runs only after two others have countersigned it, and is verified and recorded", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack, cluster } = testEnv;
  await testEnv.startBot();
  await slack.as(ana).command("#payments", "/ops", "rollback checkout because it crashes since 42");
  const card = await testEnv.card(
    (message) => message.text.includes("Roll back checkout") && message.text.includes("waits"),
  );
  const writes = () => writesOf(cluster);
  assert.equal(writes().length, 0);
  await testEnv.vote(ben, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && JSON.stringify(message.blocks).includes("approved"),
  );
  assert.equal(writes().length, 0, "one approval is not enough");
  await testEnv.vote(finn, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && message.text.includes("is done and verified"),
    15_000,
  );
  assert.equal(writes().length, 1);
  await slack.waitForMessage(
    (message) =>
      message.channel === slack.channel("#countersign-audit")?.id &&
      JSON.stringify(message.blocks).includes("execution.ended"),
    10_000,
  );
  assert.deepEqual(testEnv.faults, []);
  assert.deepEqual(slack.violations(), []);
});

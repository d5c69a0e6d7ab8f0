// Tests that each approver is looked up again right before the change, however fresh the cache is.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, requestChange, waitForCardText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ana, ben, chloe, finn, startTestEnv, writesOf } from "../support/test-env.ts";

test("Guarantee (approvals): An approval stops counting as soon as its approver leaves the group", async (t) => {
  const clock = new JumpClock();
  const testEnv = await startTestEnv(t, {
    config: (text) => text.replace("from: [payments-leads, platform]", "from: payments-leads"),
  });
  await testEnv.startBot({ clock });
  const card = await requestChange(testEnv, ana, "restart cart because it hangs");
  await approve(testEnv, ben, card);
  await testEnv.idle();
  testEnv.slack.setUsergroup("S0PAYLEAD", { users: [chloe, finn] });
  clock.jump(30_000);
  await approve(testEnv, chloe, card);
  await waitForCardText(testEnv, card, /waits to be approved/);
  const blocks = () => JSON.stringify(testEnv.slack.messages(card.channel).find(({ ts }) => ts === card.ts)?.blocks);
  await testEnv.slack.waitUntil(
    () => (/1 approval from payments-leads \(finn\)/.test(blocks()) ? true : undefined),
    "that one is missing",
    20_000,
  );
  assert.equal(writesOf(testEnv.cluster).length, 0);
  await approve(testEnv, finn, card);
  await waitForCardText(testEnv, card, /is done and verified/);
});

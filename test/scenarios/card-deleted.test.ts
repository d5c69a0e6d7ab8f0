// Tests that a deleted approval card is posted again and that votes go to the new one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ask, errorsOf, idOf, until } from "../support/scenario-steps.ts";
import { ben, finn, startTestEnv } from "../support/test-env.ts";

test("a card that was deleted is posted again at the next vote, and the new one collects the rest", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const card = await ask(testEnv, "scale shop/payments 5", "payments");
  await testEnv.press(ben, card, "open-approve");
  await testEnv.slack.waitForModal(ben);
  const deleted = await fetch(`${testEnv.slack.apiUrl}chat.delete`, {
    method: "POST",
    headers: { authorization: `Bearer ${testEnv.slack.botToken}`, "content-type": "application/json" },
    body: JSON.stringify({ channel: card.channel, ts: card.ts }),
  });
  assert.equal(deleted.ok, true);
  await testEnv.slack.as(ben).submit({});
  const again = await testEnv.card((message) => message.ts !== card.ts && message.text.includes(idOf(card)));
  // What is told to people is durable by then: the record names the new card.
  await testEnv.slack.waitUntil(() => {
    const told = JSON.stringify(testEnv.slack.messages("#countersign-audit").map(({ blocks }) => blocks));
    return told.split("request.posted").length > 2 ? told : undefined;
  }, "the second posting in the audit channel");
  await testEnv.vote(finn, again, "approve");
  await until(testEnv, again, "is done and verified", 10_000);
  assert.deepEqual(errorsOf(testEnv), []);
  await testEnv.stopBot();
  const posted = (await testEnv.records()).filter((record) => record.code === "request.posted");
  assert.deepEqual(
    posted.map(({ details }) => [details.ts, details.reposted ?? false]),
    [
      [card.ts, false],
      [again.ts, true],
    ],
  );
});

// Tests that editing a Slack profile changes nobody's authority.
import { test } from "node:test";
import { ana, ben, dev, startTestEnv } from "../support/test-env.ts";

test("Guarantee (sign-in): Taking over somebody's Slack name and e-mail address gives none of their rights", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  slack.setUser(dev, { name: "ben", realName: "Ben Adeyemi", email: "ben@acme-robotics.example" });
  await testEnv.startBot();
  await slack.as(ana).command("#payments", "/ops", "restart checkout");
  const card = await testEnv.card(
    (message) => message.text.includes("Restart checkout") && message.text.includes("waits"),
  );
  const refused = slack.waitForMessage(
    (message) => message.ephemeralTo === dev && JSON.stringify(message.blocks).includes("a group that you are not in"),
  );
  await testEnv.press(dev, card, "open-approve");
  await Promise.race([
    refused,
    slack.waitForModal(dev, (view) => JSON.stringify(view).includes("a group that you are not in")),
  ]);
  await testEnv.vote(ben, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && JSON.stringify(message.blocks).includes("approved"),
  );
});

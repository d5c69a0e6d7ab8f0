// Tests that Enterprise Grid users from another home workspace can request and approve.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUsers, TEAM } from "../../demo/slack/seed.ts";
import { ask, idOf, until } from "../support/scenario-steps.ts";
import { actionIdOf, ana, ben, chloe, dev, startTestEnv } from "../support/test-env.ts";

const enterprise = { id: "E0ACME001", name: "Acme" };
const homes: Readonly<Record<string, string>> = { [ana]: "T0HOME001", [ben]: "T0HOME001", [chloe]: enterprise.id };

/** Dev is of the organisation, and no member of this workspace. */
const users = defaultUsers.map((user) => {
  if (user.id === dev) return { ...user, teamId: "T0HOME001", teams: ["T0HOME001"] };
  const home = homes[user.id];
  return home === undefined ? user : { ...user, teamId: home, teams: ["T0HOME001", TEAM.id] };
});

test("whoever is a member of the workspace asks by command and mention, votes and uses forms; others of the organisation don't", async (t) => {
  const testEnv = await startTestEnv(t, { slack: { enterprise, users } });
  await testEnv.startBot();
  const { slack } = testEnv;
  const card = await ask(testEnv, "rollback checkout because it crashes", "checkout");
  await slack.as(dev).click({ channel: card.channel, ts: card.ts }, actionIdOf(card, "open-approve"));
  const refused = await slack.waitForModal(dev);
  assert.match(JSON.stringify(refused.view), /another workspace's account/);
  await slack.as(ben).say("#payments", `<@${slack.botUser}> request ${idOf(card)}`);
  await slack.waitForMessage(({ ephemeralTo, text }) => ephemeralTo === ben && text.includes(idOf(card)));
  await testEnv.vote(ben, card, "approve");
  await testEnv.vote(chloe, card, "approve");
  await until(testEnv, card, "is done and verified");
});

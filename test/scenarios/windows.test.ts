// Tests an upgrade window through the whole bot: its announcement, freeze, countdown and report.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  approve,
  messageText,
  oneApproval,
  requestAndComplete,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { declareIncident } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantAccountRights, jumpWhenIdle, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { ana, ben, eve, slackViolationsOf, startTestEnv, type TestEnv } from "../support/test-env.ts";

const minute = 60_000;
const posted = ({ slack }: TestEnv, words: RegExp) =>
  slack.waitForMessage((one) => one.channel === slack.channel("#payments")?.id && words.test(one.text), 60_000);

test("Guarantee (delivery): An upgrade window freezes everything outside its scope, lifts no other freeze, and posts its report once", async (t) => {
  const testEnv = await startTestEnv(t, { config: withRunbooks({}) });
  grantAccountRights(testEnv);
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });
  assert.match(
    await sendCommand(testEnv, ana, "versions"),
    /differ for 1 of.*checkout.*not finished.*v1\.\S+\s+control plane.*v1\..*nodes/s,
  );
  assert.doesNotMatch(await sendCommand(testEnv, ana, "versions -n data"), /checkout|control plane|incomplete/);
  const from = `${new Date(clock.now() + 30 * minute).toISOString().slice(0, 19)}Z`;
  await requestAndComplete(
    testEnv,
    ana,
    `window open production/shop for 1h --from ${from} --announce #payments because of the upgrade`,
  );
  const announced = await posted(testEnv, /begins in 30/);
  assert.match(await sendCommand(testEnv, ana, "window open production for 2h"), /would freeze each other/);
  const outside = "delete data/serviceaccount/spare";
  testEnv.cluster.objects.put({
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { namespace: "data", name: "spare" },
  });
  assert.doesNotMatch(await sendCommand(testEnv, ana, `${outside} --dry-run`), /stops it now/);
  await testEnv.idle();
  clock.jump(30 * minute);
  assert.equal((await posted(testEnv, /is open: 1/)).ts, announced.ts);
  assert.match(await sendCommand(testEnv, ana, outside), /blocked by a freeze: upgrade window for production\/shop/);
  await requestAndComplete(testEnv, ana, "set image shop/search search=registry.acme.example/shop/search:v9");
  await requestAndComplete(testEnv, ana, "freeze production/shop for 10m because of the sale");
  assert.match(await sendCommand(testEnv, ana, "restart shop/search"), /blocked by a freeze: .*the sale/);
  await testEnv.stopBot();
  clock.jump(60 * minute);
  await testEnv.startBot({ clock, pace: noRateLimit });
  assert.match(
    messageText(await posted(testEnv, /ended/)),
    /Changes by the bot: 1\..*shop\/deployment\/search.*search:v9.*ana.*done/s,
  );
  assert.equal((await posted(testEnv, /is over/)).ts, announced.ts);

  const [name] =
    /up-[0-9a-f]{6}/.exec(await requestAndComplete(testEnv, ana, "window open production/shop --announce #payments")) ??
    [];
  await posted(testEnv, /is open: 2/);
  const { room } = await declareIncident(testEnv, "a hole in search --private");
  await testEnv.slack
    .as(ana)
    .command(room, "/ops", "set image shop/search search=registry.acme.example/shop/search:heron");
  const card = await testEnv.slack.waitUntil(
    () => testEnv.slack.directMessages(ben).find(({ text }) => /heron.*waits to be approved/.test(text)),
    "the private card",
    60_000,
  );
  await testEnv.idle();
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
  await requestAndComplete(testEnv, ana, `window close ${name}`);
  const report = messageText(await posted(testEnv, new RegExp(`${name} .* ended`)));
  assert.match(report, /Changes by the bot: 1\..*private/s);
  assert.doesNotMatch(report, /heron|search/);
  assert.match(await sendCommand(testEnv, ana, "freezes"), /Nothing is frozen/);
  await testEnv.stopBot();
  assert.equal((await testEnv.records()).filter(({ code }) => code === "window.ended").length, 2);
  assert.deepEqual([errorsOf(testEnv), slackViolationsOf(testEnv.slack)], [[], []]);
});

test("Guarantee (delivery): An upgrade window needs an approval, and rules on “freeze”, “unfreeze” and reads also apply to the upgrade commands", async (t) => {
  const rules = `  rules:
    - { name: alone, when: { verbs: window open, args: { scope: production/data } }, allow: true, replaces: two-people }
    - { name: no-freeze, when: { verbs: freeze, groups: security }, deny: Security does not freeze. }
    - { name: no-thaw, when: { verbs: unfreeze }, deny: Freezes stay. }
    - { name: hidden, when: { verbs: describe, names: checkout }, deny: Not this one. }
`;
  const testEnv = await startTestEnv(t, { config: (text) => oneApproval(text).replace("  rules:\n", rules) });
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });
  assert.match(await sendCommand(testEnv, ana, "versions checkout"), /No versions found.*incomplete.*rule hidden/s);
  assert.match(await sendCommand(testEnv, ana, "window open production/data"), /always needs an approval/);
  assert.match(await sendCommand(testEnv, eve, "can-i window-open"), /Security does not freeze/);
  assert.match(await sendCommand(testEnv, eve, "window open production"), /Security does not freeze/);
  const [name] =
    /up-[0-9a-f]{6}/.exec(await requestAndComplete(testEnv, ana, "window open production --announce #payments")) ?? [];
  assert.match(await sendCommand(testEnv, ana, `window close ${name}`), /Freezes stay/);
  await posted(testEnv, /is open/);
  await jumpWhenIdle(testEnv, clock, () => 120 * minute);
  assert.match(messageText(await posted(testEnv, /ended/)), /no account.*schedules.account/s, "it reads as no person");
});

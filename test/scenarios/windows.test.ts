// Tests an upgrade window through the whole bot: its announcement, freeze, countdown and report.

import assert from "node:assert/strict";
import { test } from "node:test";
import { waitUntilAllSent } from "../faults/history/idle.ts";
import { declareIncident } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { jumpWhenIdle, grantAccountRights, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { approve, waitForCardText, requestAndComplete, oneApproval, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, slackViolationsOf, eve, startTestEnv, type TestEnv } from "../support/test-env.ts";

const minute = 60_000;
const posted = ({ slack }: TestEnv, words: RegExp) =>
  slack.waitForMessage((one) => one.channel === slack.channel("#payments")?.id && words.test(one.text), 60_000);

test("Guarantee (delivery): An upgrade window freezes everything but its place, lifts no other freeze, and reports once", async (t) => {
  const town = await startTestEnv(t, { config: withRunbooks({}) });
  grantAccountRights(town);
  const clock = new JumpClock();
  await town.startBot({ clock, pace: noRateLimit });
  assert.match(
    await sendCommand(town, ana, "versions"),
    /Different.*checkout.*not finished.*control plane\s+v1\..*nodes\s+v1\./s,
  );
  assert.doesNotMatch(await sendCommand(town, ana, "versions -n data"), /checkout|control plane|incomplete/);
  const from = `${new Date(clock.now() + 30 * minute).toISOString().slice(0, 19)}Z`;
  await requestAndComplete(
    town,
    ana,
    `window open production/shop for 1h --from ${from} --announce #payments because of the upgrade`,
  );
  const announced = await posted(town, /begins in 30/);
  assert.match(await sendCommand(town, ana, "window open production for 2h"), /would freeze each other/);
  const outside = "delete data/serviceaccount/spare";
  town.cluster.objects.put({
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { namespace: "data", name: "spare" },
  });
  assert.doesNotMatch(await sendCommand(town, ana, `${outside} --dry-run`), /stops it now/);
  clock.jump(30 * minute);
  assert.equal((await posted(town, /is open: 1/)).ts, announced.ts);
  assert.match(await sendCommand(town, ana, outside), /blocked by a freeze: upgrade window for production\/shop/);
  await requestAndComplete(town, ana, "set image shop/search search=registry.acme.example/shop/search:v9");
  await requestAndComplete(town, ana, "freeze production/shop for 10m because of the sale");
  assert.match(await sendCommand(town, ana, "restart shop/search"), /blocked by a freeze: .*the sale/);
  await town.stopBot();
  clock.jump(60 * minute);
  await town.startBot({ clock, pace: noRateLimit });
  assert.match(
    messageText(await posted(town, /ended/)),
    /Changes by the bot: 1\..*shop\/deployment\/search.*search:v9.*ana.*done/s,
  );
  assert.equal((await posted(town, /is over/)).ts, announced.ts);

  const [name] =
    /up-[0-9a-f]{6}/.exec(await requestAndComplete(town, ana, "window open production/shop --announce #payments")) ?? [];
  await posted(town, /is open: 2/);
  const { room } = await declareIncident(town, "a hole in search --private");
  await town.slack
    .as(ana)
    .command(room, "/ops", "set image shop/search search=registry.acme.example/shop/search:heron");
  const card = await town.slack.waitUntil(
    () => town.slack.directMessages(ben).find(({ text }) => /heron.*waits to be approved/.test(text)),
    "the private card",
    60_000,
  );
  await waitUntilAllSent(town);
  await approve(town, ben, card);
  await waitForCardText(town, card, /is done/);
  await requestAndComplete(town, ana, `window close ${name}`);
  const report = messageText(await posted(town, new RegExp(`${name} .* ended`)));
  assert.match(report, /Changes by the bot: 1\..*private/s);
  assert.doesNotMatch(report, /heron|search/);
  assert.match(await sendCommand(town, ana, "freezes"), /Nothing is frozen/);
  await town.stopBot();
  assert.equal((await town.records()).filter(({ code }) => code === "window.ended").length, 2);
  assert.deepEqual([errorsOf(town), slackViolationsOf(town.slack)], [[], []]);
});

test("Guarantee (delivery): A window needs an approval, and the rules on freeze, unfreeze and reads hold for upgrades", async (t) => {
  const rules = `  rules:
    - { name: alone, when: { verbs: window open, args: { scope: production/data } }, allow: true, replaces: two-people }
    - { name: no-freeze, when: { verbs: freeze, groups: security }, deny: Security does not freeze. }
    - { name: no-thaw, when: { verbs: unfreeze }, deny: Freezes stay. }
    - { name: hidden, when: { verbs: describe, names: checkout }, deny: Not this one. }
`;
  const town = await startTestEnv(t, { config: (text) => oneApproval(text).replace("  rules:\n", rules) });
  const clock = new JumpClock();
  await town.startBot({ clock, pace: noRateLimit });
  assert.match(await sendCommand(town, ana, "versions checkout"), /No versions found.*incomplete.*rule hidden/s);
  assert.match(await sendCommand(town, ana, "window open production/data"), /always needs an approval/);
  assert.match(await sendCommand(town, eve, "can-i window-open"), /Security does not freeze/);
  assert.match(await sendCommand(town, eve, "window open production"), /Security does not freeze/);
  const [name] =
    /up-[0-9a-f]{6}/.exec(await requestAndComplete(town, ana, "window open production --announce #payments")) ?? [];
  assert.match(await sendCommand(town, ana, `window close ${name}`), /Freezes stay/);
  await posted(town, /is open/);
  await jumpWhenIdle(town, clock, () => 120 * minute);
  assert.match(messageText(await posted(town, /ended/)), /no account.*schedules.account/s, "it reads as no person");
});

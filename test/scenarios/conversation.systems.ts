// Tests “it” and “that” through the whole bot: in threads, after a diagnosis, in an incident, and across a restart.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeAlertmanager } from "../../demo/fakes/alertmanager/fake.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import type { Message } from "../../demo/slack/records.ts";
import { startWatching } from "../features/watches/configured-watch.ts";
import { approve, idOf, waitForCardText } from "../support/chat.ts";
import { declareIncident, lineOf, pressLabel, waitForEphemeral, waitForPost } from "../support/incidents.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, chloe, dev, finn, writesOf } from "../support/test-env.ts";

const checkout = "production:shop/deployment/checkout";
const cart = "production:shop/statefulset/cart";

const alert = {
  labels: { alertname: "HighErrorRate", namespace: "shop", service: "checkout", severity: "warning" },
  summary: "31% of requests fail",
  minutes: 9,
  startsAt: new Date(Date.now() - 10 * 60_000).toISOString(),
  inhibitedBy: [],
};

test("a conversation", async (t) => {
  const fake = fakeAlertmanager([alert]);
  // A watch does not trust an Alertmanager that has just started.
  const answer = (call) =>
    call.path === "/api/v2/status" ? { status: 200, body: { uptime: "2026-01-01T00:00:00Z" } } : fake.answer(call);
  const { url, ca } = await serveFake(t, { answer }, "nothing");
  const env = await startWatching(t, {
    watch: [{ namespace: "shop", topics: ["alerts"] }],
    rules: ["read", "change"].map((actions) => ({
      name: `${actions}-alerts`,
      when: { system: "alertmanager", actions },
      allow: true,
    })),
    sections: { alertmanager: [{ url, allowPrivateNetwork: true, caFile: writeTemporaryFile(t, "ca.pem", ca) }] },
  });
  const { slack } = env;
  const type = (user, text, channel = "#payments") =>
    waitForEphemeral(env, user, /./, () => slack.as(user).command(channel, "/ops", text));
  const reply = (user, { channel, ts }, text) =>
    waitForEphemeral(env, user, /./, () => slack.as(user).say(channel, `!${text}`, { threadTs: ts }));
  const offered = (message) =>
    pressablesOf(message.blocks)
      .map(({ value }) => value)
      .join(" | ") || lineOf(message);
  let card: Message;

  await t.test("“fix it” offers the fixes of the diagnosis, or says that it has none", async () => {
    await type(ana, "diagnose cart");
    assert.match(offered(await type(ana, "fix it")), /found no fix/);
    await type(ana, "diagnose checkout");
    const offer = await type(ana, "fix it because it crashes");
    assert.match(offered(offer), new RegExp(`^rollback ${checkout} --to 41 because it crashes`));
    assert.doesNotMatch(lineOf(await type(ana, "approvals --mine")), /Roll back/);
    await pressLabel(env, ana, offer, "rollback");
    card = await env.card(({ text }) => /Roll back checkout.*waits/.test(text));
  });

  await t.test("a card's thread is about its request and its target, whatever the person named last", async () => {
    await type(ben, "history cart", "#platform-approvals");
    assert.equal(offered(await reply(ben, card, "scale it to 6")), `scale ${checkout} 6`);
    assert.match(lineOf(await reply(ben, card, "approve it")), /No vote was cast.*Review and approve/);
    assert.equal(
      offered(await reply(ben, card, "cancel that because it is wrong")),
      `cancel ${idOf(card)} because it is wrong`,
    );
    assert.equal(offered(await type(ana, "undo that")), `cancel ${idOf(card)}`);
    assert.deepEqual(writesOf(env.cluster), []);
  });

  await t.test("“undo that” offers the undo of the thread's request, or of one's own last change", async () => {
    for (const user of [ben, finn]) await approve(env, user, card);
    await waitForCardText(env, card, /is done and verified/);
    assert.equal(offered(await reply(chloe, card, "undo that")), `rollback ${checkout} --to 42`);
    assert.equal(offered(await type(ana, "undo that")), `rollback ${checkout} --to 42`);
    assert.match(offered(await type(dev, "undo that")), /can't tell which request/);
    assert.equal(writesOf(env.cluster).length, 1);
  });

  await t.test("an alert's thread is about that alert and its workload", async () => {
    const notice = await env.says(/Alert HighErrorRate/);
    assert.match(
      offered(await reply(ana, notice, "silence it for two hours")),
      /^silence alertname=HighErrorRate.* (--)?for 2h /,
    );
    assert.equal(offered(await reply(ana, notice, "restart it")), `restart ${checkout}`);
  });

  let shared: Message;
  await t.test("the thread of a shared answer is about its target, also for others", async () => {
    await slack.as(ana).command("#payments", "/ops", "status cart --share");
    shared = await waitForPost(env, "#payments", /^(?!.*checkout).*cart/);
    await type(chloe, "history checkout");
    assert.equal(offered(await reply(chloe, shared, "restart this")), `restart ${cart}`);
  });

  await t.test("in an incident's channel, “it” is the service until the person names something else", async () => {
    const { room } = await declareIncident(env, "checkout is down");
    assert.equal(offered(await type(ana, "restart it", room)), `restart ${checkout}`);
    await slack.as(ana).command(room, "/ops", "history cart");
    await waitForPost(env, room, /History of cart/);
    assert.equal(offered(await type(ana, "restart it", room)), `restart ${cart}`);
  });

  await t.test(
    "after a restart, a card still has its subject, and nothing stands in for what was forgotten",
    async () => {
      await env.stopBot();
      await env.start();
      assert.match(offered(await type(ana, "restart it")), /can't tell what “it” means/);
      await type(ana, "history checkout");
      assert.match(offered(await reply(ana, shared, "restart it")), /can't tell what “it” means/);
      assert.equal(offered(await reply(ana, card, "restart it")), `restart ${checkout}`);
    },
  );
});

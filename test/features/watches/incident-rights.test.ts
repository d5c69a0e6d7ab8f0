// Tests in a whole bot that an incident shows a watch's message to nobody who may not read it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../../support/chat.ts";
import { declareIncident } from "../../support/incidents.ts";
import { ana, dev } from "../../support/test-env.ts";
import { startWatchingBot } from "./watching-bot.ts";

const watch = [{ namespace: "shop", topics: ["problems"] }];
const section = {
  channels: [
    { channel: "#shop", watch },
    { channel: "#payments", account: "payments", watch },
  ],
};
/** A second account with the rights of the first. */
const config = (text: string) =>
  text
    .replace("accounts:\n", "$&  - { name: payments, title: Payments, user: countersign-watches }\n")
    .replace('subjects: "account:watches"', 'subjects: ["account:watches", "account:payments"]');

test("a watch beside incidents", async (t) => {
  const bot = await startWatchingBot(t, { section, config });
  const declare = (user: string) =>
    declareIncident(bot, '"it is slow" --new --on production:shop/deployment/checkout', user);

  await t.test("Guarantee (watches): An incident gets no message that its declarer may not read", async () => {
    const { room } = await declare(dev);
    bot.news("checkout-1");
    await bot.slack.waitUntil(() => [room, "#shop"].flatMap((one) => bot.posts(/news-/, one))[0], "the post", 60_000);
    assert.deepEqual(bot.posts(/news-/, room), []);
  });

  const { id, room } = await declare(ana);

  await t.test("Guarantee (watches): An incident gets no message of an account that is not its channel's", async () => {
    bot.news("checkout-2");
    await bot.posted(/news-checkout-2/, room);
    await bot.posted(/news-checkout-2/, "#payments");
    assert.deepEqual(bot.posts(/news-checkout-2/), []);
  });

  await t.test(
    "Guarantee (watches): What outlasts an incident is not posted to a channel that is shared outside",
    async () => {
      await bot.idle();
      bot.slack.setChannel("#shop", { extShared: true });
      // A check of the rights counts for five seconds.
      bot.clock.jump(6_000);
      await bot.slack.as(ana).command(room, "/ops", `incident resolve ${id}`);
      await bot.posted(/\(resolved\)/, room);
      await bot.eventually(() => bot.posts(/(No longer watched|Continues in).*news-checkout-2/, room)[0], 16_000);
      assert.match(bot.posts(/news-checkout-2/, room)[0], /No longer watched/);
      assert.deepEqual(bot.posts(/news-checkout-2/), []);
    },
  );
});

test("Guarantee (watches): A private incident keeps its messages when its declarer's sign-in expires", async (t) => {
  const bot = await startWatchingBot(t, { section: { channels: [{ channel: "#shop", watch }] } });
  await sendCommand(bot, ana, 'incident "it is slow" --new --private --on production:shop/deployment/checkout');
  bot.lapsed.add(ana);
  bot.news("checkout-1");
  bot.news("other");
  await bot.posted(/news-other/);
  assert.deepEqual(bot.posts(/news-checkout/), []);
});

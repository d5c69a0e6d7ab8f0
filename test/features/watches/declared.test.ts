// Tests the watches that the configuration and annotations begin, and the watch that tells one person once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hourMs } from "../../../src/core/time/duration.ts";
import { ana, ben } from "../../support/test-env.ts";
import { startWatchingBot } from "./watching-bot.ts";

const section = {
  channels: [{ channel: "#shop" }, { channel: "#payments", watch: [{ namespace: "shop", topics: ["problems"] }] }],
};

test("the configuration and annotations begin and end watches", async (t) => {
  const bot = await startWatchingBot(t, { section });
  const { type, cluster } = bot;
  const annotate = (object, annotations) => cluster.objects.edit(object, { metadata: { annotations } });
  const listed = (pattern: RegExp, user = ana) =>
    bot.eventually(async () => pattern.test(await type(user, "watches")), 0);
  const shop = { kind: "Namespace", name: "shop" };

  await t.test("a configured watch reads all that its account may, and no command ends it", async () => {
    bot.news("one");
    assert.match(await bot.posted(/news-one/, "#payments"), /nodes true, data true/);
    assert.match(await type(ana, "unwatch shop", "#payments"), /comes from the configuration/);
  });

  await t.test(
    "Guarantee (watches): An annotation reaches only the channels that the configuration lists",
    async () => {
      annotate(shop, { "countersign.dev/watch": "#general, SHOP" });
      annotate({ kind: "Namespace", name: "data" }, { "countersign.dev/watch": "elsewhere" });
      await bot.posted(/news-one/);
      await listed(/production:shop: a watch that its annotation asks for has not begun\. “general” is not among/);
      await listed(/shop: problems, releases, jobs, outside changes\. By its annotation/);
      assert.deepEqual(bot.posts(/news-one/, "#general"), []);
      assert.doesNotMatch(await type(ana, "watches"), /elsewhere/, "Ana may not read the namespace data");
    },
  );

  await t.test("a restart begins nothing again, and notices an annotation that was removed meanwhile", async () => {
    const checkout = { kind: "Deployment", namespace: "shop", name: "checkout" };
    annotate(checkout, { "countersign.dev/watch": "shop", "countersign.dev/watch-topics": "releases" });
    await listed(/deployment\/checkout: releases\. By its annotation/);
    await bot.stopBot();
    annotate(checkout, { "countersign.dev/watch": null });
    await bot.restart();
    await listed(/has 1 watch\./);
    annotate(shop, { "countersign.dev/watch": null });
    await listed(/watches nothing/);
    assert.equal(bot.posts(/news-one/).length, 1);
  });

  await bot.stopBot();
  const records = (await bot.records()).filter(({ code }) => code.startsWith("watch."));
  assert.deepEqual(
    records.map(({ code, details }) => `${code} ${details.source}`),
    ["started configuration", "started annotation", "started annotation", "ended annotation", "ended annotation"].map(
      (one) => `watch.${one}`,
    ),
  );
  assert.deepEqual(bot.errors(), []);
});

test("Guarantee (watches): A watch until healthy tells one person once, also after a restart, and only while they may read it", async (t) => {
  const bot = await startWatchingBot(t);
  const { type, cluster, directs } = bot;
  assert.match(await type(ana, "watch cart until healthy"), /is healthy now/);
  assert.match(await type(ana, "watch shop until healthy for 10m"), /direct message when production:shop is healthy/);
  await bot.eventually(() => directs(ana).length > 0, 11 * 60_000);
  assert.match(directs(ana)[0], /Your watch of production:shop has ended/);
  for (const user of [ana, ana, ben]) assert.match(await type(user, "watch checkout until healthy"), /direct message/);
  await bot.restart();
  bot.links.delete(ben);
  const [{ spec }] = cluster.objects.list("Deployment", "shop").filter(({ metadata }) => metadata.name === "checkout");
  const containers = spec.template.spec.containers.map((one) => ({ ...one, image: "acme/checkout:v1" }));
  cluster.objects.edit(
    { kind: "Deployment", namespace: "shop", name: "checkout" },
    { spec: { template: { spec: { containers } } } },
  );
  await bot.eventually(() => directs(ana).length > 1 && directs(ben).length > 0, 8_000);
  assert.match(directs(ana)[1], /checkout is healthy: \d of \d ready/);
  assert.match(directs(ben)[0], /You may no longer read it/);
  await bot.idle();
  bot.clock.jump(5 * hourMs);
  assert.doesNotMatch(await type(ana, "watches"), /checkout/);
  await bot.idle();
  assert.deepEqual([directs(ana).length, directs(ben).length, bot.posts(/./).length], [2, 1, 0]);
});

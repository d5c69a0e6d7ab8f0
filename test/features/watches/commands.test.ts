// Tests `watch`, `unwatch` and `watches`, and that a watch holds only as long as its channel and its creator's rights.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { BOT_USER } from "../../../demo/slack/seed.ts";
import { oneApproval, requestAndComplete } from "../../support/chat.ts";
import { linkOf, viewBinding } from "../../support/linked.ts";
import { ana, ben, chloe, dev } from "../../support/test-env.ts";
import { startWatchingBot } from "./watching-bot.ts";

const rules = `    - { name: no-logs-for-ben, when: { verbs: logs, subjects: ${ben} }, deny: Not for Ben. }\n    - name: reads\n`;

test("watch begins, changes and ends a watch, and refuses what its creator may not read", async (t) => {
  const bot = await startWatchingBot(t, { config: (text) => text.replace("    - name: reads\n", rules) });
  const { type, slack } = bot;

  await t.test("a repeated watch changes the first", async () => {
    assert.match(
      await type(ana, "watch shop"),
      /now watches production:shop: problems, releases, jobs, outside changes\./,
    );
    assert.match(await type(ana, "watch shop"), /already watches/);
    assert.match(await type(ana, "watch production:shop/ --topics Release,problems"), /shop: problems, releases\./);
    for (const words of ["problems releases", "for problems and releases", "--topics problems, releases"])
      assert.match(await type(ana, `watch shop ${words}`), /already watches production:shop: problems, releases\./);
    assert.match(
      await type(ana, "watch checkout --topics releases outside changes"),
      /checkout: releases, outside changes\./,
    );
    await type(ana, "watch -n shop -l tier!=cache,team=shop --topics releases");
    assert.match(await type(ana, "watch shop -l team=shop -l tier!=cache --topics releases"), /already watches/);
    assert.match(await type(ana, "watches"), /has 3 watches.*deployment\/checkout: releases/s);
    assert.match(await type(ana, "watches", "#general"), /watches nothing\.To begin: \/ops watch NAMESPACE$/);
  });

  await t.test(
    "Guarantee (watches): A watch reads nothing that its creator may not read, whatever its account may",
    async () => {
      bot.news("first");
      assert.match(await bot.posted(/news-first/), /nodes false, data false/);
      assert.match(bot.posts(/now watches/)[0], /may not read nodes/);
    },
  );

  await t.test(
    "Guarantee (watches): Whoever begins a watch must be allowed its reads, by the policy and by RBAC",
    async () => {
      assert.match(
        await type(ben, "watch shop"),
        /may not use “logs” on production:shop.*--topics releases,outside-changes/s,
      );
      assert.match(await type(ana, "watch -l team=shop"), /may not read pods, .* in all of production/);
      assert.match(await type(dev, "watch shop"), /not signed in/);
    },
  );

  await t.test("a message is muted by the name of what it is about, in its own channel only", async () => {
    assert.match(await type(ana, "watch mute news-first", "#general"), /No watch has an open message/);
    assert.match(await type(ana, "watch mute news-first for 2h"), /Muted until.*news-first/);
    bot.news("second");
    await bot.posted(/news-second/);
    assert.match(await type(ana, "watch mute shop"), /Which of 2 messages/);
    assert.match(await type(ana, "watch unmute shop"), /No longer muted: news-first/);
  });

  await t.test("wrong words are refused with what to type", async () => {
    assert.match(await type(ana, "watch shop --topics gossip"), /no topic “gossip”.*outside-changes/s);
    assert.match(await type(ana, "watch shop --topics alerts"), /needs alertmanager/);
    assert.match(await type(ana, "watch shop -l a>1"), /selector/);
    assert.match(await type(ana, "watch shop --cluster production,nowhere"), /nowhere/);
    assert.match(await type(ana, "watch shop for 90d"), /from 1m to 30d/);
    assert.match(await type(ana, "watch shop gossip"), /does not take “gossip”/);
    assert.match(await type(ana, "unwatch checkout releases"), /deployment\/checkout --topics outside-changes/);
    assert.match(await type(ana, "unwatch cart"), /no watch of “cart”/);
  });

  await t.test("it is refused where the bot can't post, and works as soon as it is invited", async () => {
    slack.setChannel("#payments", { kind: "public", members: [ana] });
    assert.match(await type(ana, "watch shop", "#payments"), /bot is not in #payments/);
    slack.setChannel("#payments", { members: [ana, BOT_USER] });
    assert.match(await type(ana, "watch shop --topics releases for 10m", "#payments"), /now watches/);
    await bot.eventually(() => bot.posts(/Its time is over/, "#payments")[0], 11 * 60_000);
  });

  await t.test("unwatch ends what it names, and asks where that is several", async () => {
    assert.match(await type(ben, "unwatch shop"), /Which of 2 watches/);
    assert.match(await type(ben, "unwatch deploy/checkout"), /no longer watches production:shop\/deployment\/checkout/);
    await type(ben, "watch checkout until healthy");
    await type(ben, "unwatch all");
    assert.match(await type(ben, "unwatch all"), /You won't be told about production:shop\/deployment\/checkout/);
    assert.match(await type(ana, "watches"), /watches nothing/);
  });

  await bot.stopBot();
  const records = (await bot.records()).filter(({ code }) => /^watch\.(?:started|ended)/.test(code));
  assert.deepEqual(
    records.map(({ code, actor }) => `${code} ${actor?.userId}`),
    [
      ...Array(5).fill(`watch.started ${ana}`),
      "watch.ended undefined",
      `watch.ended ${ben}`,
      `watch.started ${ben}`,
      ...Array(3).fill(`watch.ended ${ben}`),
    ],
  );
  assert.deepEqual(bot.errors(), []);
});

test("a watch is checked again", async (t) => {
  const bot = await startWatchingBot(t, { config: oneApproval });
  const { type, slack, clock, links } = bot;
  const begin = async (user = ana, channel = "#shop") =>
    assert.match(await type(user, "watch shop --topics problems", channel), /now watches/);
  const ends = (pattern: RegExp) => bot.eventually(() => bot.posts(pattern)[0]);
  const forget = (name: string) =>
    bot.cluster.objects.delete({ kind: "ConfigMap", namespace: "shop", name: `news-${name}` });

  await t.test(
    "Guarantee (watches): Nothing is posted to a channel that has been shared outside, not even the end",
    async () => {
      await begin();
      await bot.idle();
      const before = slack.messages("#shop").length;
      slack.setChannel("#shop", { extShared: true });
      clock.jump(6_000);
      bot.news("shared");
      await slack.waitUntil(
        () => bot.directs(ana).find((text) => /has ended.*shared with another/.test(text)),
        "the end",
        60_000,
      );
      await bot.idle();
      assert.equal(slack.messages("#shop").length, before);
      assert.match(await type(ana, "watch shop"), /shared with another organisation/);
      slack.setChannel("#shop", { extShared: false });
      forget("shared");
      await bot.idle();
      clock.jump(61_000);
    },
  );

  await t.test("Slack's silence pauses it, and what happened meanwhile is posted afterwards", async () => {
    await begin();
    await bot.idle();
    const asked = () => slack.calls().filter(({ method }) => method === "conversations.info").length;
    const before = asked();
    slack.failNext("conversations.info", { error: "no_answer_today" }, 1_000);
    clock.jump(61_000);
    bot.news("outage");
    await bot.eventually(() => asked() > before + 2);
    await bot.idle();
    assert.deepEqual(bot.posts(/news-outage/), []);
    slack.clearFaults();
    await bot.eventually(() => bot.posts(/news-outage/)[0]);
    assert.deepEqual(bot.posts(/has ended|suspended/), []);
    forget("outage");
  });

  await t.test("an expired sign-in suspends it until the next one", async () => {
    bot.lapsed.add(ana);
    await ends(/is suspended\. The sign-in of ana/);
    assert.match(await type(ben, "watches"), /Suspended/);
    bot.lapsed.delete(ana);
    await ends(/The watch of production:shop goes on/);
    await bot.idle();
    assert.equal(bot.posts(/is suspended/).length, 1);
  });

  await t.test(
    "Guarantee (watches): A watch posts nothing after its creator has lost a right, and says once that it has ended",
    async () => {
      // A watch that has just had its turn is not checked again before it has news.
      await bot.restart();
      const apiVersion = "rbac.authorization.k8s.io/v1";
      const rules = [{ apiGroups: [""], resources: ["configmaps"], verbs: ["list"] }];
      const binding = viewBinding("oidc:operators", "shop");
      bot.cluster.objects.put({ apiVersion, kind: "ClusterRole", metadata: { name: "settings" }, rules });
      bot.cluster.objects.put({ ...binding, roleRef: { ...binding.roleRef, name: "settings" } });
      links.set(ana, linkOf("ana@acme.example", ["operators"]));
      bot.news("late");
      await bot.slack.waitUntil(() => bot.posts(/has ended|news-late/)[0], "the end", 60_000);
      assert.match(bot.posts(/has ended/).join(), /ana may not read pods/);
      await bot.idle();
      assert.deepEqual(bot.posts(/news-late/), []);
      assert.match(await type(ben, "watches"), /watches nothing/);
      assert.equal(bot.posts(/has ended/).length, 1);
      forget("late");
    },
  );

  await t.test("it ends when its creator leaves", async () => {
    links.set(chloe, linkOf("chloe@acme.example", ["readers"]));
    await begin(chloe);
    slack.setUser(chloe, { deleted: true });
    await ends(/chloe, who began it, is no longer a full member/);
  });

  await t.test("it ends when its channel is archived", async () => {
    await begin(ben, "#payments");
    slack.setChannel("#payments", { archived: true });
    bot.news("archived");
    await slack.waitUntil(() => bot.directs(ben).find((text) => /channel was archived/.test(text)), "the end", 60_000);
    forget("archived");
  });

  await t.test("it ends when the policy no longer names the verb", async () => {
    await begin(ben);
    writeFileSync(bot.configFile, readFileSync(bot.configFile, "utf8").replace("verbs: watch,", 'verbs: "w*",'));
    await requestAndComplete(bot, ana, "policy apply because it is noisy");
    await bot.posted(/The policy no longer lets ben watch production:shop/);
    assert.match(await type(ben, "watch shop"), /Only a rule that names the verb.*verbs: watch/s);
  });
  assert.deepEqual(bot.errors(), []);
});

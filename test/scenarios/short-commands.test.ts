// Tests short commands on a whole bot: every way in, what the card and the log get, and their approval.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { idOf, messageText, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";

const guest = "U0GUEST01";
const section = `accounts: [{ name: bot, title: Bot, user: bot }]
schedules: { account: bot }
shortCommands:
  kgp: get pods
  co-logs: { command: logs deploy/checkout -n shop, description: The log of checkout }
  zap: restart
  cart: status search
  history: delete
`;

test("short commands on a running bot", async (t) => {
  const testEnv = await startTestEnv(t, { config: (text) => text + section });
  const { slack, configFile } = testEnv;
  const bot = await testEnv.startBot();
  const type = (text: string) => sendCommand(testEnv, ana, text);

  await t.test("they work after the slash command, a mention and !, and in a direct message", async () => {
    assert.match(await type("KGP -n shop"), /\/ops get pods.* shop.*checkout-/s);
    const waitFor = (shown: RegExp) =>
      slack.waitUntil(
        () =>
          [...slack.ephemerals(ana), ...slack.messages("#general")].find((message) => shown.test(messageText(message))),
        String(shown),
      );
    const { ts: threadTs = "" } = await slack.as(ana).say("#general", `<@${slack.botUser}> co-logs --since 11m`);
    await waitFor(/logs deploy\/checkout --since 11m/);
    await slack.as(ana).say("#general", "!Co-Logs --since 12m", { threadTs });
    await waitFor(/!logs deploy\/checkout --since 12m/);
    await slack.as(ana).say("@countersign", "co-logs --since 13m");
    await waitFor(/logs deploy\/checkout --since 13m/);
  });

  await t.test("built-in verbs win, and a workload keeps its name as a target", async () => {
    assert.match(await type("history checkout"), /revision/i);
    assert.match(await type("cart"), /\/ops status search/);
    assert.match(await type("zap cart --dry-run"), /\/ops restart cart --dry-run.*Restart cart/s);
  });

  await t.test("help lists them, a typo names one, and a conflict or a schedule is refused", async () => {
    assert.match(await type("help"), /kgp, co-logs, zap, cart\./);
    assert.match(await type("help short"), /\/ops kgp.*\/ops get pods.*The log of checkout/s);
    assert.match(await type("help CO-LOGS"), /is short for.*\/ops logs deploy\/checkout -n shop/s);
    assert.match(await type("kpg"), /A similar short command.*\/ops kgp/s);
    assert.match(await type("co-log"), /A similar short command.*\/ops co-logs/s);
    assert.match(await type(`schedule "zap cart" tomorrow at 22:00`), /schedule needs the full command/);
    assert.match(await type("co-logs -n web"), /more than once.*“co-logs” is short for/s);
    assert.match(await type("zap chekout"), /checkout.*“zap” is short for/s);
  });

  await t.test("a guest learns nothing of them", async () => {
    for (const text of ["co-logs", "co-logs -n web", "co-lgos"])
      assert.doesNotMatch(await sendCommand(testEnv, guest, text), /checkout/);
  });

  await t.test(
    "Guarantee (policy): A short command counts only once it is approved, and the card and the log get the full command",
    async () => {
      const card = await requestChange(testEnv, ana, "zap cart because it hangs");
      assert.match(await waitForCardText(testEnv, card, /Restart cart/), /it hangs/);

      writeFileSync(configFile, readFileSync(configFile, "utf8").replace("zap: restart", "zap: pause\n  hh: history"));
      await bot.reload();
      assert.match(await type("hh checkout"), /^(?!.*\/ops history checkout)/s);
      assert.match(await type("zap search --dry-run"), /Restart search/);
      const change = await requestChange(testEnv, ana, "policy apply because we pause more often");
      assert.match(await waitForCardText(testEnv, change, /waits/), /\+\s+zap: pause/);
      for (const voter of [ben, finn]) await testEnv.vote(voter, change, "approve");
      await waitForCardText(testEnv, change, /is done and verified/);
      assert.match(await type("zap search --dry-run"), /Pause/);
      assert.match(await type("hh checkout"), /\/ops history checkout/);
      assert.match(await type(`request ${idOf(card)}`), /Restart cart/);

      await testEnv.stopBot();
      const recorded = JSON.stringify(
        (await testEnv.records()).filter(({ code }) => /^request\.(?!refused)/.test(code)),
      );
      assert.match(recorded, /restart production:shop\/statefulsets\.apps\/cart/);
      assert.doesNotMatch(recorded, /zap (?:cart|search)/);
    },
  );

  assert.deepEqual(
    testEnv.faults.filter((fault) => !fault.includes("differs from the accepted settings")),
    [],
  );
  assert.deepEqual(slack.violations(), []);
});

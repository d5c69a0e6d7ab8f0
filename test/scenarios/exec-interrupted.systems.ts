// Kills or stops the bot around a command in a pod, and tests that the next start never sends it again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cardOf, requestIn, sendCommand, waitForCardText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const rules = [
  { name: "all", when: { actions: ["read", "own"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
];

test("a command that outlasts a kill or a shutdown of the bot has an unknown outcome, and ran once", async (t) => {
  const testEnv = await startTestEnv(t, { config: withFreeCommands(rules) });
  const { slack, cluster } = testEnv;
  cluster.execs.play = () => ({ until: new Promise(() => undefined) });
  const start = async (word: string) => {
    const card = await cardOf(testEnv, requestIn(await sendCommand(testEnv, ana, `exec checkout -- migrate ${word}`)));
    await testEnv.vote(ben, card, "approve");
    await waitForCardText(testEnv, card, /is running/);
    await slack.waitUntil(() => cluster.execs.openStreams === 1 || undefined, "its stream", 60_000);
    return card;
  };
  const bot = new CrashingBot(testEnv, Date.now, {}, { BOT_PACE: "none" });
  t.after(() => bot.end());
  await bot.start();
  const killed = await start("killed");
  await bot.kill();
  await testEnv.startBot();
  assert.match(await waitForCardText(testEnv, killed, /unknown outcome/), /may still/);

  const stopped = await start("stopped");
  await testEnv.stopBot();
  await testEnv.startBot();
  assert.match(await waitForCardText(testEnv, stopped, /unknown outcome/), /shut down before a result came/);
  assert.deepEqual(
    cluster.execs.runs.map(({ command }) => command.join(" ")),
    ["migrate killed", "migrate stopped"],
  );
});

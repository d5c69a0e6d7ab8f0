// Tests the whole bot on a cluster that it reaches by an exec plugin.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { v1, withExec, writePlugin } from "../support/exec-plugin.ts";
import { ana, startTestEnv, writesOf } from "../support/test-env.ts";

/** A kubeconfig for the same cluster as `file`, whose user has only the plugin. */
function withPlugin(file: string, command: string): string {
  const config = parse(readFileSync(file, "utf8"));
  config.users[0].user = { exec: { apiVersion: v1, command, interactiveMode: "Never" } };
  return JSON.stringify(config);
}

test("Guarantee (policy): An exec plugin that is added to the configuration does not run before the change is approved", async (t) => {
  const plugin = writePlugin(t);
  plugin.answer([{ token: `token-of-${DEMO_BOT}` }]);
  const testEnv = await startTestEnv(t);
  const bot = await testEnv.startBot();
  const [old, added] = [join(testEnv.directory, "kubeconfig"), join(testEnv.directory, "added")];
  writeFileSync(added, withPlugin(old, plugin.command));
  writeFileSync(testEnv.configFile, withExec(readFileSync(testEnv.configFile, "utf8").replace(old, added), plugin));
  await bot.reload();
  await testEnv.slack.waitForMessage(({ text }) => /policy|configuration/i.test(text) && /chang|differs/.test(text));
  await testEnv.stopBot();
  await testEnv.startBot();
  assert.match(await sendCommand(testEnv, ana, "get deployments -n shop"), /checkout/);
  assert.deepEqual(plugin.runs(), []);
});

test("a change is made once with the plugin's second token, and no token is shown or recorded", async (t) => {
  const plugin = writePlugin(t);
  plugin.answer([{ token: "token-of-nobody" }, { token: `token-of-${DEMO_BOT}` }]);
  const testEnv = await startTestEnv(t, { config: (text) => withExec(oneApproval(text), plugin) });
  const file = join(testEnv.directory, "kubeconfig");
  writeFileSync(file, withPlugin(file, plugin.command));
  await testEnv.startBot();
  const card = await requestAndComplete(testEnv, ana, "restart shop/checkout because it hangs");
  await testEnv.stopBot();
  assert.deepEqual([writesOf(testEnv.cluster).length, plugin.runs().length, testEnv.faults], [1, 2, []]);
  assert.doesNotMatch(JSON.stringify([card, await testEnv.records()]), /token-of-/);
});

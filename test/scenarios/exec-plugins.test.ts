// Tests the whole bot on a cluster that it reaches by an exec plugin.
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { ClusterHttp } from "../../src/integrations/kubernetes/request.ts";
import {
  approve,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { v1, withExec, writePlugin } from "../support/exec-plugin.ts";
import { pause } from "../support/pause.ts";
import { ana, ben, startTestEnv, writesOf } from "../support/test-env.ts";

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
  const card = await requestChange(testEnv, ana, "policy apply because the token ends");
  assert.match(await waitForCardText(testEnv, card, /waits/), /sign-in/);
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
  const card = await requestAndComplete(testEnv, ana, "scale shop/payments 5");
  await testEnv.stopBot();
  assert.deepEqual([writesOf(testEnv.cluster).length, plugin.runs().length, testEnv.faults], [1, 2, []]);
  assert.doesNotMatch(JSON.stringify([card, await testEnv.records()]), /token-of-/);
});

test("Guarantee (emergencies): A halt stops a write that is still waiting for its credential", async (t) => {
  const plugin = writePlugin(t);
  const [slow, running, go] = ["slow", "running", "go"].map((name) => join(plugin.folder, name)) as [
    string,
    string,
    string,
  ];
  // It has expired, so the plugin runs for each call. The run before the write waits for the halt.
  const status = { token: `token-of-${DEMO_BOT}`, expirationTimestamp: "2001-01-01T00:00:00Z" };
  plugin.script(`if [ -e ${slow} ]; then rm ${slow}; touch ${running}; while [ ! -e ${go} ]; do sleep 0.02; done; fi
printf '%s' '${JSON.stringify({ kind: "ExecCredential", apiVersion: v1, status })}'`);
  const testEnv = await startTestEnv(t, { config: (text) => withExec(oneApproval(text), plugin) });
  const file = join(testEnv.directory, "kubeconfig");
  writeFileSync(file, withPlugin(file, plugin.command));
  const { send } = ClusterHttp.prototype;
  const answers: Promise<unknown>[] = [];
  t.mock.method(ClusterHttp.prototype, "send", function (this: ClusterHttp, ask: Parameters<typeof send>[0]) {
    if (ask.method === "GET" || ask.requestId === undefined) return send.call(this, ask);
    writeFileSync(slow, "");
    const answer = send.call(this, { ...ask, deadlineMs: 60_000 });
    answers.push(answer);
    return answer;
  });
  await testEnv.startBot();
  await approve(testEnv, ben, await requestChange(testEnv, ana, "scale shop/payments 5"));
  while (!existsSync(running)) await pause();
  await sendCommand(testEnv, ana, "halt because of a drill");
  await testEnv.slack.waitForMessage(({ text }) => /^Halt.* is done/i.test(text), 60_000);
  writeFileSync(go, "");
  await Promise.all(answers);
  assert.deepEqual(writesOf(testEnv.cluster), []);
});

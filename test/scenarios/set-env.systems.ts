// Tests through the whole bot each way back from `set env`, where no command may spell the old values.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { at, numberAt } from "../../src/core/json/json.ts";
import { hourMs } from "../../src/core/time/duration.ts";
import { oneApproval } from "../support/chat.ts";
import { timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { pause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, shop } from "../support/scenario-steps.ts";
import { startTestEnv } from "../support/test-env.ts";
import { crashOnePod, withRules } from "../support/undo-if-worse.ts";

const rules = [
  { name: "variables", when: { verbs: "set env" }, approvals: { count: 1, from: ["platform", "payments-leads"] } },
  { name: "no-code", when: { risks: "loads-code" }, deny: "Build it into the image." },
];
const limits = "limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n";
const testEnv = await startTestEnv({ after }, { config: (text) => withRules(oneApproval(text), ...rules) + limits });
const { slack, cluster } = testEnv;
const clock = new JumpClock();
const { say, run, soon, pass } = timedSteps(testEnv, clock);

const password = "hunter2-Zq81";
const containers = ["a", "b"].map((mode) => ({
  name: mode,
  image: "registry.example/web:v1",
  env: [
    { name: "DB_PASSWORD", value: password },
    { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    { name: "MODE", value: mode },
    { name: "URL", value: "http://$(POD)/" },
  ],
}));
for (const name of ["undone", "watched", "timed"]) {
  const template = { metadata: { labels: { app: name } }, spec: { containers } };
  const spec = { replicas: 2, selector: { matchLabels: { app: name } }, template };
  cluster.objects.put({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name, namespace: "shop" }, spec });
  while (numberAt(cluster.objects.get(shop(name)), 0, "status", "availableReplicas") < 2) await pause();
}
await testEnv.startBot({ clock, pace: noRateLimit });

const podOf = (name: string) => at(cluster.objects.get(shop(name)), "spec", "template", "spec");
const original = podOf("undone");
const change = (name: string) => `set env shop/${name} DB_PASSWORD- POD- MODE=c NEW=007`;

test("the button on the card restores a secret, a reference and each container's value", async () => {
  const { channel, ts } = await run(change("undone"));
  assert.notDeepEqual(podOf("undone"), original);
  const card = slack.messages(channel).find((message) => message.ts === ts);
  const undo = pressablesOf(card.blocks).find(({ label }) => label === "Plan the undo");
  await run(undo.value.replace(" --dry-run", ""));
  assert.deepEqual(podOf("undone"), original);
});

test("so does --undo-if-worse", async () => {
  const card = await run(`${change("watched")} --undo-if-worse`);
  crashOnePod(testEnv, "watched");
  await soon(card, /Undone and verified by r-/);
  assert.deepEqual(podOf("watched"), original);
});

test("so does the end of a change for a time, which is refused where it would have to store a secret", async () => {
  assert.match(await say(`${change("timed")} for 1h`), /can't make this change for a time/);
  const card = await run("set env shop/timed POD=x MODE=c NEW=007 for 1h");
  assert.notDeepEqual(podOf("timed"), original);
  await pass(hourMs);
  await soon(card, /Returned and verified by r-/);
  assert.deepEqual(podOf("timed"), original);
});

test("a rule can deny variables that load code", async () => {
  assert.match(await say("set env shop/undone LD_PRELOAD=/tmp/a.so"), /Build it into the image/);
});

test("the old secret has reached neither Slack nor the audit log", async () => {
  await testEnv.stopBot();
  const posted = ["#platform-approvals", "#general", "#countersign-audit"].map((channel) => slack.messages(channel));
  assert.ok(!JSON.stringify([posted, await testEnv.records()]).includes(password));
  assert.deepEqual(errorsOf(testEnv), []);
});

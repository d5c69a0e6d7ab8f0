// Tests the ways into `set config` that begin without a whole command: its form, a workload's name, and a finding.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import type { Message } from "../../demo/slack/records.ts";
import { at } from "../../src/core/json/json.ts";
import { cardOf, messageText, requestIn, sendCommand } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { byEnv, byEnvFrom, configMap, user } from "../support/config-maps.ts";
import { closeForms, fieldsOf, openFormOf, submitForm } from "../support/forms.ts";
import { ana, slackViolationsOf, startTestEnv } from "../support/test-env.ts";

const testEnv = await startTestEnv({ after });
const { slack, cluster } = testEnv;
const data = { MODE: "old", "app.yaml": "a: 1\nb: 2\n", DB_PASSWORD: "hunter2-hunter2" };
cluster.objects.put(configMap("formed-settings", data));
cluster.objects.put(user("formed", byEnvFrom("formed-settings")));
await testEnv.startBot();

async function requested(fields: Record<string, string>): Promise<string> {
  const { errors, answer } = await submitForm(slack, ana, fields);
  assert.deepEqual(errors, {});
  await closeForms(slack, ana);
  return messageText(await cardOf(testEnv, requestIn(answer)));
}

const lastAnswer = (): Message => slack.ephemerals(ana).at(-1) ?? assert.fail("there is no answer");

test("the form shows the present values, and its card the changed line", async () => {
  await openFormOf(slack, ana, "set config formed-settings");
  const fields = fieldsOf(slack, ana);
  assert.deepEqual([fields.data?.initial, fields["data:app.yaml"]?.initial], ["MODE=old", data["app.yaml"]]);
  assert.doesNotMatch(JSON.stringify(slack.openModalOf(ana)?.view), /hunter2/);
  assert.match(await requested({ "data:app.yaml": "a: 1\nb: 3" }), /app\.yaml"\]:\n- b: 2\n\+ b: 3$/m);
});

test("a workload's name leads to its ConfigMap, with the rest of the command", async () => {
  assert.match(
    await sendCommand(testEnv, ana, "set config formed MODE=new for 1h"),
    /is a Deployment, not a ConfigMap/,
  );
  assert.match(JSON.stringify(lastAnswer().blocks), /set config \S*formed-settings MODE=new for 1h/);
});

test("the button for a missing key asks for its value", async () => {
  const pod = user("lacking", byEnv("formed-settings", "URL"), { kind: "Pod" });
  const where = { kind: "Pod", namespace: "shop", name: "lacking" };
  cluster.objects.put(pod);
  const waitsFor = () => at(cluster.objects.get(where), "status", "containerStatuses", 0, "state", "waiting", "reason");
  await waitFor("its error", () => waitsFor() === "CreateContainerConfigError");
  await sendCommand(testEnv, ana, "diagnose shop/pod/lacking");
  const answer = lastAnswer();
  const button =
    pressablesOf(answer.blocks).find(({ label }) => label === "Add URL") ?? assert.fail(messageText(answer));
  await openFormOf(slack, ana, button.value);
  assert.match(
    await requested({ value: "https://example.com/a?b=c&d" }),
    /Set URL to https:\/\/example\.com\/a\?b=c&d in/,
  );
  assert.deepEqual(slackViolationsOf(slack), []);
});

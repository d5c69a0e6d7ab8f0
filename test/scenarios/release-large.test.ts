// Tests an apply with too many objects for a line each, from its card to its end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startReleaseEnv } from "../support/applied-releases.ts";
import { configMap } from "../support/config-maps.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";

const env = await startReleaseEnv();
const { slack } = env.testEnv;

const settings = (prefix: string, count: number, value = "1") =>
  Array.from({ length: count }, (_, index) => configMap(`${prefix}-${index}`, { value }));

test("approvers get every object, and a refusal leaves the cause and the counts on the card", async () => {
  const card = await env.request(settings("many", 80));
  await env.testEnv.idle();
  const files = () =>
    slack.messages(card.channel).flatMap(({ files, threadTs }) => (threadTs === card.ts ? files : []));
  const [diff] = files();
  for (let index = 0; index < 80; index += 1)
    assert.ok(String(slack.file(diff)?.content).includes(`name: many-${index}\n`));

  faultOnce(env.cluster, isWriteTo("many-60"), { status: 403 });
  const { id, end } = await env.finish(card);

  assert.match(end, /Stopped at \S+many-60: .*\d+ written \(.*1 failed \(ConfigMap many-60\)/s);
  assert.match(
    await env.type(`request ${id}`),
    /\d+ of 80 changes were written\. 1 was refused\..*many-60\s+was refused/s,
  );
  const sent = JSON.stringify(slack.calls().filter(({ method }) => method.startsWith("chat.")));
  assert.doesNotMatch(sent, /too long for Slack/);
  assert.deepEqual(files(), [diff]);
});

// Tests an apply with too many objects for a line each, from its card to its end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startReleaseEnv } from "../support/applied-releases.ts";
import { idOf, messageText } from "../support/chat.ts";
import { configMap } from "../support/config-maps.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";

const env = await startReleaseEnv();
const { slack } = env.testEnv;

const settings = (prefix: string, count: number, value = "1") =>
  Array.from({ length: count }, (_, index) => configMap(`${prefix}-${index}`, { value }));

/** The bot's calls about the objects with this prefix, from the command to the card. */
async function callsToCard(prefix: string, value: string) {
  const before = env.cluster.requests().length;
  const card = await env.request(settings(prefix, 25, value));
  const calls = env.cluster.requests().slice(before);
  const count = (method: string) => calls.filter((call) => call.method === method && call.path.includes(prefix)).length;
  return { card, reads: count("GET"), dryRuns: count("PATCH") };
}

test("planning takes one dry run for each object, new or changed, and reads them by a list", async () => {
  for (const value of ["1", "2"]) {
    const { card, ...calls } = await callsToCard("few", value);
    assert.deepEqual(calls, { reads: 0, dryRuns: 25 });

    const before = env.cluster.requests().length;
    assert.match((await env.finish(card)).end, /Done and verified/);
    const later = env.cluster.requests().slice(before);
    assert.equal(later.filter(({ query }) => query.has("dryRun")).length, 25);
  }
});

test("a kind that may not be listed is read object by object", async () => {
  faultOnce(env.cluster, ({ path }) => path.endsWith("/shop/configmaps"), { status: 403 });
  const { card, reads } = await callsToCard("few", "3");

  assert.equal(reads, 25);
  await env.type(`cancel ${idOf(card)}`);
});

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

test("an object that a list does not reach is read by itself, and not taken for a new one", async () => {
  env.cluster.objects.put(configMap("zone-0", { other: "0" }));
  const { card, reads } = await callsToCard("zone", "1");

  assert.equal(reads, 25);
  assert.match(messageText(card), /change 1 ConfigMap: zone-0/);
  await env.type(`cancel ${idOf(card)}`);
});

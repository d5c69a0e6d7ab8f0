// Tests a diagnosis from Slack: the user clicks the fix, others approve it, and the next diagnosis is healthy.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startLinkedTestEnv } from "../support/linked.ts";
import { approve, cardOf, waitForCardText, requestIn, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";

test("from “why is checkout broken” to a rollback that others approve, and back to well", async (t) => {
  const town = await startTestEnv(t);
  await town.startBot();
  const broken = /shop\/checkout is failing[\s\S]*Release 42 ends with exit code 1: .*PAYMENTS_API_VERSION is not set/;
  let answer = await sendCommand(town, ana, "why is checkout broken");
  // The release needs a moment to crash.
  for (let tries = 0; !broken.test(answer) && tries < 100; tries += 1)
    answer = await sendCommand(town, ana, "why is checkout broken");
  assert.match(answer, broken);
  assert.match(answer, /3 pods of release 41 still run/);
  assert.match(await sendCommand(town, ana, "diagnose ingress/shop"), /shop\/shop is failing[\s\S]*Release 42 ends with exit/);
  await sendCommand(town, ana, "why is checkout broken");
  const shown = town.slack.ephemerals(ana).at(-1);
  assert.ok(shown !== undefined);
  const before = town.slack.ephemerals(ana).length;
  await town.press(ana, shown, "run-command");
  const asked = await town.slack.waitUntil(() => town.slack.ephemerals(ana)[before], "the request", 60_000);
  const id = requestIn(messageText(asked));
  const card = await cardOf(town, id);
  await approve(town, ben, card);
  await approve(town, finn, card);
  await waitForCardText(town, card, /is done and verified/);
  assert.match(await sendCommand(town, ana, "why is checkout broken"), /shop\/checkout looks well/);
});

test("facts are read as the person who asks, and what they may not read is said", async (t) => {
  const town = await startLinkedTestEnv(t);
  await town.startBot();
  town.cluster.forgetRequests();
  const answer = await sendCommand(town, ana, "diagnose shop/cart");
  assert.match(answer, /shop\/cart looks well[\s\S]*You may not read: nodes\./);
  const own = town.cluster
    .requests()
    .filter((entry) => entry.impersonated === undefined && entry.user === "countersign");
  const shared = /\/version$|^\/(api|apis)(\/|$)|subjectaccessreviews$/;
  const listed = own.map(({ path }) => path).filter((path) => !shared.test(path) || /namespaces\/shop/.test(path));
  assert.deepEqual(listed, [], "nothing in the namespace is read with the bot's own rights");
});

test("whom a rule denies logs, a diagnosis does not show them", async (t) => {
  const denial =
    "    - name: no-logs\n      when: { actions: read, verbs: logs }\n      deny: Logs hold names of customers.\n";
  const town = await startTestEnv(t, { config: (text) => text.replace(/^ {2}rules:\n/m, (rules) => `${rules}${denial}`) });
  await town.startBot();
  assert.match(await sendCommand(town, ana, "logs checkout"), /Logs hold names of customers/);
  const crashed = /Release 42 ends with exit code 1/;
  let answer = await sendCommand(town, ana, "diagnose checkout");
  for (let tries = 0; !crashed.test(answer) && tries < 100; tries += 1)
    answer = await sendCommand(town, ana, "diagnose checkout");
  assert.match(answer, crashed);
  assert.match(answer, /You may not read: logs\./);
  assert.doesNotMatch(answer, /PAYMENTS_API_VERSION/);
});

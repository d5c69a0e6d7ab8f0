// Tests what a card and the vote form tell beside the plan: the finding, the incident and the lookups, and to whom.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import type { Message } from "../../demo/slack/records.ts";
import { approve, cardOf, messageText, oneApproval, requestChange, requestIn, sendCommand } from "../support/chat.ts";
import { startGrantsEnv } from "../support/grants.ts";
import { declareIncident, lineOf, startIncidentTestEnv, waitForPost, withIncidents } from "../support/incidents.ts";
import { type LinkedTestEnv, linkOf, startLinkedTestEnv, viewBinding } from "../support/linked.ts";
import { errorsOf, faultOnce, seedDeployment, until } from "../support/scenario-steps.ts";
import { ana, type BotEnv, ben, chloe, dev, eve, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const finding = /Revision 42 ends with exit code 1/;
const logLine = /PAYMENTS_API_VERSION/;
const rollback = "rollback production:shop/deployment/checkout --to 41";

const withRules =
  (...rules: readonly object[]) =>
  (text: string): string =>
    oneApproval(text).replace(
      "  rules:\n",
      `  rules:\n${rules.map((one) => `    - ${JSON.stringify(one)}\n`).join("")}`,
    );

const noRateLimit = "limits: { commandsPerMinute: 1000 }\n";

/** Once the caches are warm. */
async function start(t: TestContext, config = withRules()): Promise<TestEnv> {
  const testEnv = await startTestEnv(t, { config: (text) => config(text) + noRateLimit });
  await testEnv.startBot();
  await warm(testEnv);
  return testEnv;
}

async function warm(testEnv: BotEnv): Promise<void> {
  while (!/Seen without a gap/.test(await sendCommand(testEnv, ana, "changes shop/deployment/checkout")));
}

/** Presses a button with this value, as one that the bot posted or somebody with its token. */
async function pressCommand({ slack }: BotEnv, value: string): Promise<string> {
  const button = { type: "button", action_id: "cs:run-command:0:0", text: { type: "plain_text", text: "Go" }, value };
  const channel = slack.channel("#general")?.id ?? "";
  const posted = await fetch(`${slack.apiUrl}chat.postMessage`, {
    method: "POST",
    headers: { authorization: `Bearer ${slack.botToken}`, "content-type": "application/json" },
    body: JSON.stringify({ channel, text: "Go", blocks: [{ type: "actions", elements: [button] }] }),
  });
  const { ts } = (await posted.json()) as { ts: string };
  const before = slack.ephemerals(ana).length;
  await slack.as(ana).click({ channel, ts }, button.action_id);
  return messageText(await slack.waitUntil(() => slack.ephemerals(ana)[before], "an answer", 60_000));
}

/** Opened again where the machine was too busy for its lookups, or the card is not yet on record. */
async function formOf(testEnv: BotEnv, user: string, card: Message): Promise<string> {
  const { slack } = testEnv;
  for (;;) {
    await testEnv.press(user, card, "open-approve");
    await slack.waitForModal(user);
    const text = messageText({ text: "", blocks: slack.openModalOf(user)?.view.blocks });
    await slack.as(user).closeModal();
    if (!/in time|still being posted/.test(text)) return text.replaceAll(/\s+/g, " ");
  }
}

const said = async (testEnv: TestEnv, card: Message, words: RegExp) => lineOf(await until(testEnv, card, words));
const reviewsOf = ({ cluster }: TestEnv) => cluster.requests().filter(({ path }) => path.endsWith("accessreviews"));

test("a diagnosis's button carries the finding and the lookups, and the vote closes its form", async (t) => {
  const testEnv = await start(t);
  const { slack, cluster } = testEnv;
  seedDeployment(cluster, "checkout-eu", "registry.acme.example/shop/checkout:v2.41.3");
  while (!/1 of 1|1\/1/.test(await sendCommand(testEnv, ana, "status checkout-eu")));
  await sendCommand(testEnv, ana, "diagnose shop/deployment/checkout");
  const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, rollback)));
  const shown = await said(testEnv, card, /Health:/);
  for (const text of [shown, await formOf(testEnv, ben, card)]) {
    assert.match(
      text,
      /Requested by.*Diagnosis \(.*Revision 42 ends with exit code 1.*PAYMENTS_API_VERSION.*v2\.41\.3/,
    );
    assert.match(text, /Health: .*3 pods ready, (\d in (CrashLoopBackOff|Error),? )+\(4 wanted\)/);
    assert.match(text, /checkout:v2\.41\.3 runs healthily in shop\/checkout-eu on production/);
    assert.doesNotMatch(text, /no reason given|sha256/);
  }
  await testEnv.press(ben, card, "open-approve");
  await slack.waitForModal(ben);
  await slack.as(ben).click("modal", "cs:show-details:0:0");
  const form = () => JSON.stringify(slack.openModalOf(ben)?.view ?? "closed");
  await slack.waitUntil(() => /pod-baseline.*uid .*sha256:/.test(form()) || undefined, "the details", 30_000);
  const submittedAt = performance.now();
  await slack.as(ben).submit();
  assert.ok(form() === '"closed"' || performance.now() - submittedAt > 1_500, "only a late answer needs the form");
  assert.doesNotMatch(await said(testEnv, card, /is done and verified/), /Health:|known risks/);
  const next = await requestChange(testEnv, finn, "restart shop/deployment/checkout");
  assert.match(await said(testEnv, next, /Health:/), /no reason given.*Changed \d+ min ago by ana with r-\w+/);
  assert.deepEqual(errorsOf(testEnv), []);
});

test("Guarantee (approvals): Outside an incident, a card has a finding only if the diagnosis offered its very command", async (t) => {
  const testEnv = await start(t);
  await sendCommand(testEnv, finn, "diagnose checkout");
  for (const command of ["scale checkout 0", "restart checkout", "rollback checkout --to 40"]) {
    const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, command)));
    for (const text of [await said(testEnv, card, /Health:/), await formOf(testEnv, ben, card)]) {
      assert.match(text, /no reason given/, command);
      assert.doesNotMatch(text, /Diagnosis/, command);
      if (command.startsWith("rollback")) assert.match(text, /ran here before/);
    }
  }
  const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, "rollback checkout --to 41")));
  const shown = await said(testEnv, card, /Diagnosis \(/);
  assert.doesNotMatch(shown, /background|no reason given|not seen running/);
  assert.match(shown, /checkout:v2\.41\.3 already runs here in 3 ready pods/);
});

test("Guarantee (approvals): The finding on a card is the bot's own, and is not the reason that a rule demands", async (t) => {
  const when = { verbs: "rollback", groups: "engineers" };
  const approvals = { count: 1, from: "platform", reasonToAsk: "required" };
  const testEnv = await start(t, withRules({ name: "say-why", when, approvals }));
  // This process has made no diagnosis yet, as after a restart or on another replica.
  const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, `${rollback} because the disk is full`)));
  const [words = "", found = ""] = (await said(testEnv, card, /Diagnosis \(/)).split("Diagnosis (");
  assert.match(words, /“the disk is full”/);
  assert.match(found, finding);
  assert.doesNotMatch(found, /disk is full/);
  await sendCommand(testEnv, ana, `cancel ${requestIn(card.text)}`);
  assert.match(await pressCommand(testEnv, rollback), /You need a reason/);
});

test("Guarantee (approvals): A card shows health, changes and findings only if the policy lets all its readers read them", async (t) => {
  const deny = (name: string, verbs: readonly string[], group: string) => ({
    name,
    when: { verbs, groups: group, namespaces: "shop" },
    deny: "Not for you.",
  });
  // Eve reads the channel and can't vote.
  const rules = [deny("a", ["status", "changes", "diagnose"], "security"), deny("b", ["logs"], "payments-leads")];
  const testEnv = await start(t, withRules(...rules));
  await sendCommand(testEnv, ana, "diagnose checkout");
  const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, rollback)));
  const shown = await said(testEnv, card, /Not everybody here may read/);
  assert.doesNotMatch(shown, /Health:|CrashLoop|Changed in|No change|Nobody changed|exit code|no reason given/);
  const [ofFinn, ofChloe] = [await formOf(testEnv, finn, card), await formOf(testEnv, chloe, card)];
  assert.match(ofFinn, /PAYMENTS_API_VERSION.*Health: .*3 pods ready/);
  assert.match(ofChloe, finding);
  assert.doesNotMatch(ofChloe, logLine);
});

/** All six have signed in and may view the namespace shop, unless `without` names them. */
async function startLinked(t: TestContext, without: readonly string[] = []): Promise<LinkedTestEnv> {
  const testEnv = await startLinkedTestEnv(t, { config: (text) => withRules()(text) + noRateLimit });
  for (const userId of [ana, ben, chloe, dev, eve, finn])
    testEnv.links.set(userId, linkOf(`${userId}@acme.example`, without.includes(userId) ? [] : ["readers"]));
  await testEnv.startBot();
  await warm(testEnv);
  return testEnv;
}

test("Guarantee (approvals): A card and a vote form show nothing that the cluster hides from one of their readers", async (t) => {
  const testEnv = await startLinked(t, [chloe]);
  await sendCommand(testEnv, ana, "diagnose shop/deployment/checkout");
  const card = await cardOf(testEnv, requestIn(await pressCommand(testEnv, rollback)));
  const told = /Health:|CrashLoop|Changed in|No change|Nobody changed|exit code/;
  assert.doesNotMatch(await said(testEnv, card, /Not everybody here may read/), told);
  assert.doesNotMatch(await formOf(testEnv, chloe, card), told);
  assert.match(await formOf(testEnv, ben, card), /exit code 1.*Health: .*3 pods ready/);
});

test("Guarantee (approvals): Where an image runs elsewhere is told only to those who may read that workload", async (t) => {
  const testEnv = await startLinked(t);
  const { cluster, links } = testEnv;
  const image = "registry.acme.example/shop/web:v9";
  cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "merger" } });
  cluster.objects.put(deployment({ namespace: "merger", name: "valuation", image, replicas: 1 }));
  cluster.objects.put(viewBinding("oidc:operators", "merger"));
  links.set(ben, linkOf("ben@acme.example", ["readers", "operators"]));
  while (!/1 of 1|1\/1/.test(await sendCommand(testEnv, ben, "status merger/deployment/valuation")));
  const before = reviewsOf(testEnv).length;
  const card = await requestChange(testEnv, ana, `set image shop/deployment/payments *=${image}`);
  assert.match(await said(testEnv, card, /Health:/), /web:v9 is not seen running elsewhere/);
  assert.ok(reviewsOf(testEnv).length - before <= 6 * 4 + 4, "two for each reader and workload, and the plan's own");
  assert.doesNotMatch(await formOf(testEnv, finn, card), /merger|valuation/);
  assert.match(await formOf(testEnv, ben, card), /web:v9 runs healthily in merger\/valuation/);
});

test("a guest in the channel keeps the lookups off the card", async (t) => {
  const testEnv = await startTestEnv(t, { config: (text) => text.replace('"#platform-approvals"', '"#payments"') });
  await testEnv.startBot();
  await warm(testEnv);
  await sendCommand(testEnv, ana, "restart checkout");
  assert.doesNotMatch(lineOf(await waitForPost(testEnv, "#payments", /Not everybody here/)), /Health:/);
});

for (const [how, fault, onCard] of [
  ["fails", { status: 403 }, /Health could not be looked up/],
  ["hangs", { hang: true }, /Waiting for/],
] as const)
  test(`a lookup that ${how} stops no request and no vote, and never reads as fine`, async (t) => {
    const testEnv = await startLinked(t);
    const isOfBen = ({ path, body }: RequestEntry) =>
      path.endsWith("/subjectaccessreviews") && body.includes(ben) && body.includes('"pods"');
    faultOnce(testEnv.cluster, isOfBen, { ...fault, times: 100 });
    const card = await requestChange(testEnv, ana, "scale shop/deployment/payments 5");
    assert.doesNotMatch(await said(testEnv, card, onCard), /healthy/);
    await testEnv.press(ben, card, "open-approve");
    await testEnv.slack.waitForModal(ben);
    assert.match(JSON.stringify(testEnv.slack.openModalOf(ben)?.view), /could not be looked up/);
    await testEnv.slack.as(ben).submit();
    await until(testEnv, card, /is done and verified/);
  });

test("a request that is typed in an incident carries its severity and the finding", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  await warm(testEnv);
  const { room } = await declareIncident(testEnv, "checkout is failing --severity P1");
  await testEnv.slack.as(ana).command(room, "/ops", "scale shop/payments 5");
  const card = await testEnv.card(({ text }) => /^Scale payments.*waits/.test(text));
  for (const text of [await said(testEnv, card, /Diagnosis \(/), await formOf(testEnv, ben, card)]) {
    assert.match(
      text,
      /For P1 .*“checkout is failing”.*as background.*Revision 42 ends with exit code 1.*Health: healthy/,
    );
    assert.doesNotMatch(text, /no reason given/);
  }
  await testEnv.slack.as(ana).command(room, "/ops", "rollback");
  const offered = await testEnv.card(({ text }) => /^Roll back checkout.*waits/.test(text));
  assert.doesNotMatch(await said(testEnv, offered, /Diagnosis \(/), /as background/);
});

test("Guarantee (incidents): An approver's copy of a card says nothing of an incident that has become private", async (t) => {
  const testEnv = await startIncidentTestEnv(t, { config: withIncidents() });
  const { slack } = testEnv;
  await warm(testEnv);
  const { id, room } = await declareIncident(testEnv, "checkout was breached --severity P1");
  await slack.as(ana).command(room, "/ops", "scale shop/payments 5");
  const card = await testEnv.card(({ text }) => /^Scale payments.*waits/.test(text));
  await until(testEnv, card, /Diagnosis \(/);
  await sendCommand(testEnv, ana, `incident private ${id}`);
  const isCopy = ({ channel, blocks }: Message) =>
    slack.channel(channel)?.members.includes(chloe) === true &&
    channel.startsWith("D") &&
    JSON.stringify(blocks).includes("cancel-request");
  const copy = await slack.waitForMessage(isCopy, 60_000);
  for (const text of [lineOf(copy), await formOf(testEnv, chloe, copy)]) {
    assert.match(text, new RegExp(`For incident ${id}`));
    assert.doesNotMatch(text, /breached|P1|Revision 42|checkout/);
  }
});

test("a done grant says who has what until when, and a denial tells the requester its reason", async (t) => {
  const { testEnv } = await startGrantsEnv(t, oneApproval);
  const grant = await requestChange(testEnv, dev, "grant me read-logs on shop for 1h because I debug");
  await approve(testEnv, ben, grant);
  const result = await waitForPost(testEnv, "#general", /is done and verified/);
  for (const text of [await said(testEnv, grant, /Done and verified/), lineOf(result)]) {
    assert.match(text, /dev has read-logs in shop on production until /);
    assert.doesNotMatch(text, /rolebinding|written|rbac-change/i);
  }
  const restart = await requestChange(testEnv, ana, "restart cart");
  await testEnv.vote(ben, restart, "deny", "not during the sale");
  await waitForPost(testEnv, "#general", /Denied by ben: “not during the sale”/);
  assert.equal((await said(testEnv, restart, /Denied by/)).match(/not during the sale/g)?.length, 1);
});

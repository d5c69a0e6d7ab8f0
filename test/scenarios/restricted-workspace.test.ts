// Tests that nothing stalls silently when a workspace refuses files, archives channels or deactivates people.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { alertOn, declareIncident, startIncidentTestEnv, lineOf, waitForPost, until, withIncidents } from "../support/incidents.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { approve, requestChange, waitForCardText, idOf, oneApproval, requestIn, sendCommand, messageText } from "../support/chat.ts";
import { ana, ben, slackViolationsOf, dev, finn } from "../support/test-env.ts";

const endings = [];
after(async () => {
  for (const end of endings) await end();
});
const town = await startIncidentTestEnv(
  { after: (end) => endings.unshift(end) },
  { config: (text) => oneApproval(withIncidents()(text)) },
);
const { slack, clock } = town;
const dayMs = 86_400_000;

const direct = (user, says) =>
  slack.waitUntil(() => slack.directMessages(user).find((one) => says.test(lineOf(one))), `${says}`, 30_000);

function refuseFiles(t) {
  slack.failNext("files.getUploadURLExternal", { error: "file_uploads_disabled" }, 1_000);
  t.after(() => slack.clearFaults());
}

/** Long enough for the bot to ask the directory again. */
async function deactivate(t, user) {
  const set = async (deleted) => {
    slack.setUser(user, { deleted });
    await jumpWhenIdle(town, clock, () => 600_000);
  };
  t.after(() => set(false));
  await set(true);
}

const formOf = (user, says) =>
  slack.waitForModal(user, (view) => says.test(JSON.stringify(view)), 30_000).then(({ view }) => view);

test("where Slack refuses files, a card can be approved, and its form shows the diff", async (t) => {
  refuseFiles(t);
  const card = await requestChange(town, ana, "scale search 3");
  assert.match(messageText(card), /Slack refused the file with the diff\. The approval form shows all of it/);
  await town.press(ben, card, "open-approve");
  assert.match(messageText(await formOf(ben, /\.diff/)), /-\s+replicas: 2\n\+\s+replicas: 3/);
  await approve(town, ben, card);
  await waitForCardText(town, card, /is done and verified/);
});

test("Guarantee (approvals): Where Slack refuses files, the vote comes after every page of the diff", async (t) => {
  refuseFiles(t);
  const keys = Array.from({ length: 1_500 }, (_, index) => `setting-${index}`);
  const data = keys.map((key) => `  ${key}: ${"v".repeat(40)}\n`).join("");
  const content = `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: many, namespace: shop }\ndata:\n${data}`;
  await slack
    .as(ana)
    .say("#general", `<@${slack.botUser}> apply`, { fileIds: [slack.as(ana).upload("many.yaml", content).id] });
  const card = await town.card(({ text }) => /many.*waits to be approved/.test(text));
  await town.press(ben, card, "open-approve");
  const count = Number(/Page 1 of (\d+)/.exec(messageText(await formOf(ben, /Page 1 of/)))?.[1]);
  assert.ok(count > 2);
  await slack.as(ben).submit({});
  await formOf(ben, /Page 2 of/);
  await slack.as(ben).click("modal", "cs:previous-page:0:0");
  await formOf(ben, /Page 1 of/);
  let seen = "";
  for (let page = 2; page <= count; page += 1) {
    await slack.as(ben).submit({});
    seen += messageText(await formOf(ben, new RegExp(`Page ${page} of`)));
  }
  assert.deepEqual(
    keys.filter((key) => !seen.includes(`${key}: v`)),
    [],
  );
  assert.match(await sendCommand(town, ana, `request ${idOf(card)}`), /waits to be approved/);
  await slack.as(ben).submit({});
  await waitForCardText(town, card, /is done and verified/);
});

test("where Slack refuses files, an incident's report is posted as text", async (t) => {
  const { id, room } = await declareIncident(town, "invoices are late");
  refuseFiles(t);
  await sendCommand(town, ana, `incident resolve ${id}`);
  await waitForPost(town, room, /Slack rejected the file .*\(file_uploads_disabled\)/);
  await waitForPost(town, room, /part 1 of 1.*invoices are late/);
});

test("Guarantee (incidents): An incident whose channel a person archived goes on in a new one, and loses no alert", async () => {
  await town.fire([alertOn("search", { severity: "warning" }, { fingerprint: "a1" })]);
  const call = await direct(ben, /search.*Calling/);
  const id = /inc-\d+/.exec(call.text)?.[0];
  const room = `#${id}-search`;
  await sendCommand(town, ben, `incident role ${id} lead`);
  await waitForPost(town, room, /took the role lead/);
  await jumpWhenIdle(town, clock, () => 1);
  slack.setChannel(room, { archived: true });
  await town.fire([alertOn("search", { alertname: "SearchGone" }, { fingerprint: "a2" })]);
  await waitForPost(town, `${room}-2`, /Alert SearchGone proposes the severity P1/);
  await direct(ben, new RegExp(`Somebody archived the channel of ${id}.*${room}-2`));
  await waitForPost(town, "#platform-approvals", new RegExp(`Somebody archived the channel of ${id}`));
  await until(town, () => slack.channel(`${room}-2`)?.members.includes(ben));
  await sendCommand(town, ben, `incident resolve ${id}`);
});

test("reopening an incident whose channel a person archived creates a new one", async () => {
  const { id, room } = await declareIncident(town, "mail is slow");
  await sendCommand(town, ana, `incident resolve ${id}`);
  await waitForPost(town, room, /Report/);
  await jumpWhenIdle(town, clock, () => 1);
  slack.setChannel(room, { archived: true });
  await sendCommand(town, ana, `incident reopen ${id}`);
  await waitForPost(town, `${room}-2`, /Lead:/);
  await sendCommand(town, ana, `incident resolve ${id}`);
});

test("a private incident moves to a private channel, and nobody outside hears of it", async () => {
  const { id, room } = await declareIncident(town, "a laptop was stolen --private");
  await jumpWhenIdle(town, clock, () => 1);
  slack.setChannel(room, { archived: true });
  await sendCommand(town, ana, `incident severity ${id} P1`);
  await waitForPost(town, `${room}-2`, /changed the severity/);
  assert.equal(slack.channel(`${room}-2`)?.kind, "private");
  for (const channel of ["#platform-approvals", "#countersign-audit", "#general"])
    assert.doesNotMatch(slack.messages(channel).map(lineOf).join(), /laptop/);
  await sendCommand(town, ana, `incident resolve ${id}`);
});

test("a card that can't be posted reaches its requester, the admins and the metric", async (t) => {
  slack.setChannel("#platform-approvals", { archived: true });
  t.after(() => slack.setChannel("#platform-approvals", { archived: false }));
  const id = requestIn(await sendCommand(town, ana, "scale search 4"));
  const copy = await direct(ana, new RegExp(`is_archived.*Nobody can approve it.*/ops cancel ${id}`));
  assert.doesNotMatch(JSON.stringify(copy.blocks), /open-approve/);
  await waitForPost(town, "#countersign-audit", /could not post a message to C0APPROVE.*is_archived/);
  assert.match(await town.metrics(), /^countersign_outbox_dropped_total [1-9]/m);
  await sendCommand(town, ana, `cancel ${id}`);
});

test("Guarantee (incidents): A deactivated person on call costs no response time", async (t) => {
  await deactivate(t, ben);
  await town.fire([alertOn("ledger", {}, { fingerprint: "b1" })]);
  const call = await direct(finn, /ledger.*for primary, but their Slack account is deactivated\. Calling/);
  await sendCommand(town, finn, `incident resolve ${/inc-\d+/.exec(call.text)?.[0]}`);
});

test("a deactivated lead is replaced by a new escalation, and their follow-up goes to somebody else", async (t) => {
  const { id, room } = await declareIncident(town, "exports are stuck");
  await sendCommand(town, dev, `incident role ${id} lead`);
  await sendCommand(town, ana, `followup ${id} add an alert --owner <@${dev}> --due tomorrow`);
  await deactivate(t, dev);
  await sendCommand(town, ana, `incident severity ${id} P1`);
  await waitForPost(town, room, /The role lead is free: the Slack account of .* is deactivated/);
  await direct(ben, /P1 exports are stuck.*Calling/);
  await sendCommand(town, ana, `incident resolve ${id}`);
  await jumpWhenIdle(town, clock, () => 5 * dayMs);
  await direct(ana, new RegExp(`add an alert.*deactivated.*followup assign ${id}\\.1`));
});

test("Slack's rules were kept, and no update of the bot's own counted as an alteration", () => {
  const staged = ["is_archived", "is_inactive", "user_disabled"];
  assert.deepEqual(
    slackViolationsOf(slack).filter(({ code }) => !staged.includes(code)),
    [],
  );
  assert.doesNotMatch(slack.messages("#countersign-audit").map(lineOf).join(), /post\.altered/);
});

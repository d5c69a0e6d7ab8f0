// Tests the form of `apply`: a manifest as a file, and the button that requests a dry run's manifest.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { objsOf } from "../../demo/slack/read.ts";
import { hourMs } from "../../src/core/time/duration.ts";
import { approve, messageText, oneApproval, sendCommand, waitForCardText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben, chloe, slackViolationsOf } from "../support/test-env.ts";
import { startStage } from "./web/stage.ts";
import { isConfirmation, requestOn, visit } from "./web/visit.ts";

const testEnv = await sharedTestEnv({ config: oneApproval });
const { slack, cluster } = testEnv;
const clock = new JumpClock();
const start = () => testEnv.startBot({ clock, pace: noRateLimit });
await start();

const password = "walnut-bread-77";
const encoded = Buffer.from(password).toString("base64");
/** It is too long to be pasted. */
const app = (name: string): string => `apiVersion: v1
kind: Secret
metadata: {name: ${name}}
stringData: {phrase: ${password}}
${"# a comment\n".repeat(300)}`;

const shown = (user: string): string => JSON.stringify(slack.openModalOf(user)?.view ?? {});
const formSaying = (user: string, says: RegExp): Promise<string> =>
  slack.waitUntil(() => (says.test(shown(user)) ? shown(user) : undefined), `a form with ${says}`);

async function openForm(text: string): Promise<void> {
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  await slack.as(ana).command("#general", "/ops", text);
  await slack.waitForModal(ana);
}

/** Returns the button “Request it”. */
async function dryRun(name: string) {
  await openForm("apply --dry-run");
  const { id } = slack.as(ana).upload("app.yaml", app(name));
  await slack.as(ana).submit({ "manifest-file": [id], namespace: "shop", reason: "the queue needs it" });
  await formSaying(ana, /Dry run: /);
  return requestButton(objsOf(slack.openModalOf(ana)?.view.blocks));
}

const requestButton = (blocks: Parameters<typeof pressablesOf>[0]) =>
  pressablesOf(blocks).find(({ label }) => label === "Request it") ?? assert.fail("there is no button");

test("a file in the form reaches the bot whole, although the page names only its id and name", async () => {
  await openForm("apply -n shop");
  const { id, name } = slack.as(ana).upload("app.yaml", app("from-file"));
  const state = { "manifest-file": { files: { type: "file_input", files: [{ id, name }] } } };
  await slack.as(ana).act({ kind: "submit-view", viewId: slack.openModalOf(ana)?.id ?? "", state });
  await testEnv.card(({ text }) => /Secret from-file.*waits/.test(text));
});

test("somebody else's upload can't be put into a form", async () => {
  await openForm("apply -n shop");
  const outcome = await slack.as(ana).submit({ "manifest-file": [slack.as(ben).upload("app.yaml", app("bens")).id] });
  assert.match(JSON.stringify(outcome), /not yours/);
});

test("Guarantee (secrets): a dry run's button requests its Secret, whose value is in no button and is encrypted in the store", async () => {
  const button = await dryRun("queue-login");
  await testEnv.stopBot();
  const data = join(testEnv.directory, "data");
  const stored = readdirSync(data).filter((name) => name.startsWith("store.db"));
  const everything = [shown(ana), ...stored.map((name) => readFileSync(join(data, name), "latin1"))].join();
  for (const form of [password, encoded, Buffer.from(password).toString("hex")]) assert.ok(!everything.includes(form));

  await start();
  await slack.as(ana).click("modal", button.id);
  const card = await testEnv.card(({ text }) => /Secret queue-login.*waits/.test(text));
  assert.match(messageText(card), /the queue needs it/);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const secret = cluster.objects.get({ kind: "Secret", namespace: "shop", name: "queue-login" });
  assert.deepEqual(secret?.data, { phrase: encoded });
  assert.deepEqual(slackViolationsOf(slack), []);
});

test("the button keeps the file's author from approving, and works once, for its owner", async () => {
  const { id } = slack.as(ben).upload("app.yaml", app("shared"));
  await slack.as(ben).say("#general", "look at this", { fileIds: [id] });
  await slack.as(ana).say("#general", `<@${slack.botUser}> apply -n shop --dry-run`, { fileIds: [id] });
  const answer = await slack.waitForMessage(({ text }) => /^Dry run: .*shared/.test(text));
  const press = () => slack.as(ana).click(answer, requestButton(answer.blocks).id);
  const refused = (user: string) =>
    slack.waitForMessage(({ text, ephemeralTo }) => ephemeralTo === user && /This button was already used/.test(text));

  const copy = {
    channel: answer.channel,
    text: "a copy",
    blocks: answer.blocks.filter(({ type }) => type === "actions"),
  };
  const headers = { authorization: `Bearer ${slack.botToken}`, "content-type": "application/json; charset=utf-8" };
  await fetch(new URL("chat.postMessage", slack.apiUrl), { method: "POST", headers, body: JSON.stringify(copy) });
  const copied = await slack.waitForMessage(({ text }) => text === copy.text);
  await slack.as(chloe).click(copied, requestButton(copied.blocks).id);
  await refused(chloe);

  await press();
  const card = await testEnv.card(({ text }) => /Secret shared.*waits/.test(text));
  await testEnv.press(ben, card, "open-approve");
  await slack.waitUntil(
    () => /you wrote/.test(shown(ben) + JSON.stringify(slack.ephemerals(ben))) || undefined,
    "the refusal",
  );
  await press();
  await refused(ana);
});

test("after an hour, the button asks for the manifest again", async () => {
  const button = await dryRun("late");
  await testEnv.stopBot();
  clock.jump(hourMs);
  await start();
  await slack.as(ana).click("modal", button.id);
  await formSaying(ana, /over an hour old.*send the manifest again/);
});

test("during a halt, a dry run has no button", async () => {
  await sendCommand(testEnv, ana, "halt because of a drill");
  await testEnv.idle();
  await assert.rejects(dryRun("halted"), /there is no button/);
});

test("on the web page, the button needs the proof that any request needs", async (t) => {
  const stage = await startStage(t, { hasSignIn: false });
  const anas = await visit(stage.browser(), stage.keys.ana);
  const asked = await anas.press(await anas.type("apply -n shop --dry-run", app("from-page")), "Request it");
  assert.ok(isConfirmation(asked), asked.text);
  assert.match((await anas.open(requestOn(await anas.confirm(asked)))).text, /Secret from-page/);
});

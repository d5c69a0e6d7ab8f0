// Tests that what people write in an incident stays plain text.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { declareIncident, startIncidentTestEnv, waitForEphemeral } from "../support/incidents.ts";
import { ana } from "../support/test-env.ts";

const testEnv = await startIncidentTestEnv({ after }, { slack: { limits: "off" } });
const { slack } = testEnv;
const { id, room } = await declareIncident(testEnv, "支払いが失敗する");

async function noted(text: string, fileIds: readonly string[] = []): Promise<string> {
  await waitForEphemeral(testEnv, ana, /in the timeline/, () => slack.as(ana).say(room, text, { fileIds }));
  return sendCommand(testEnv, ana, `incident timeline ${id}`);
}

test("Guarantee (incidents): The bot never runs a command that is quoted in an incident note", async () => {
  assert.match(await noted(`!note do not type <@${slack.botUser}> restart cart`), /do not type .*restart cart/);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "approvals"), /cart/);
});

test("screenshots on a note are no manifests", async () => {
  const files = ["a.png", "b.png"].map((name) => slack.as(ana).upload(name, Buffer.from([137, 0])).id);
  assert.match(await noted("!note график растёт", files), /график растёт/);
});

test("a note keeps its code block and the words after it", async () => {
  assert.match(await noted("!note\nit says ```no route\nto host``` since noon"), /no route to host.* since noon/);
});

test("a phone's long dash still makes an incident private", async () => {
  assert.match(await sendCommand(testEnv, ana, "incident a key has leaked —private"), /#inc-2-private/);
});

test("a note with a SendGrid key is refused and not stored", async () => {
  const key = ["SG", "aB-".repeat(8).slice(2), "cD_".repeat(15).slice(2)].join(".");
  await waitForEphemeral(testEnv, ana, /credential: SendGrid key/, () =>
    slack.as(ana).say(room, `!note mail uses ${key}`),
  );
  assert.doesNotMatch(await sendCommand(testEnv, ana, `incident timeline ${id}`), /cD_cD_/);
});

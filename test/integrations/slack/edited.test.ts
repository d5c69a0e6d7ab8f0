// Tests which message edits count as commands, and the key that identifies each.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { decode, parseDeliveryKey } from "../../../src/integrations/slack/receive/decode.ts";

const home = { enterpriseId: null, teamId: "T1", botUserId: "UBOT", botId: "BBOT", teamName: "Acme" };
const ts = "1800000000.000100";
const before = { user: "U1", team: "T1", ts, text: "<@UBOT> statsu" };
const later = (seconds: number): string => `${1_800_000_000 + seconds}.000200`;

function edited(more: JsonObject, previous: JsonObject = before): JsonObject {
  const message = { ...before, text: "<@UBOT> status", edited: { user: "U1", ts: later(60) }, ...more };
  const event = { type: "message", subtype: "message_changed", hidden: true, channel: "C1", channel_type: "channel" };
  return { type: "event_callback", team_id: "T1", event: { ...event, message, previous_message: previous } };
}

test("an edit by the writer is a command of its own delivery, which remembers the message", () => {
  const incoming = decode(edited({}), home);
  assert.ok(incoming.kind === "message");
  assert.equal(incoming.text, "status");
  assert.equal(incoming.origin.deliveryKey, `message:T1:C1:${ts}:edited:${later(60)}`);
  assert.deepEqual(parseDeliveryKey(incoming.origin.deliveryKey), {
    deliveryKey: `message:T1:C1:${ts}`,
    editedTs: later(60),
  });
  const mention = { ...before, text: "<@UBOT> status", edited: { user: "U1", ts: later(60) }, type: "app_mention" };
  const twice = decode({ type: "event_callback", team_id: "T1", event: { ...mention, channel: "C1" } }, home);
  assert.ok(twice.kind === "message" && twice.origin.deliveryKey === incoming.origin.deliveryKey);
});

const ignored: readonly (readonly [string, JsonObject])[] = [
  ["a link that Slack unfolds", edited({ text: before.text })],
  ["an edit by somebody else", edited({ edited: { user: "U2", ts: later(60) } })],
  ["an edit of a message of yesterday", edited({ edited: { user: "U1", ts: later(90_000) } })],
  ["an edit to what is no command", edited({ text: "never mind" })],
  ["an edit of a bot's message", edited({ bot_id: "B2" })],
];

for (const [name, body] of ignored)
  test(`${name} is no command`, () => assert.equal(decode(body, home).kind, "ignored"));

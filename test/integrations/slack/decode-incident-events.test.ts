// Tests which Slack events enter an incident's timeline, and how a message becomes plain text.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { chatMessage } from "../../../src/integrations/slack/receive/chat-message.ts";
import { decodeTimelineEvent } from "../../../src/integrations/slack/receive/decode-timeline-event.ts";
import type { SlackWorkspace } from "../../../src/integrations/slack/workspace.ts";

const home = { teamId: "T1", enterpriseId: null, botUserId: "UBOT", botId: "B1" } as SlackWorkspace;
const heard = (event: JsonObject, more: JsonObject = {}) =>
  decodeTimelineEvent(
    { type: "event_callback", team_id: "T1", event: { event_ts: "20.500100", ...event }, ...more },
    home,
  );
const said = { user: "U1", ts: "10.1", text: "old" };
const change = { type: "message", subtype: "message_changed", channel: "C1", ts: "20.5", previous_message: said };
const pin = { type: "reaction_added", user: "U2", reaction: "round_pushpin", item: { channel: "C1", ts: "10.1" } };

test("an event has its own time, and the ts of its message", () => {
  const place = { channelId: "C1", at: 20_500, ts: "10.1" };
  assert.deepEqual(heard(pin), { ...place, kind: "marked", userId: "U2" });
  assert.deepEqual(heard({ ...change, message: { ...said, text: "new" } }), { ...place, kind: "edited", text: "new" });
  assert.deepEqual(heard({ ...change, message: { ts: "10.1", subtype: "tombstone" } }), { ...place, kind: "deleted" });
});

test("the bot's own acts, other reactions, link previews and other workspaces do not count", () => {
  assert.equal(heard({ ...pin, user: "UBOT" }), null);
  assert.equal(
    heard({ ...change, previous_message: { ...said, user: "UBOT" }, message: { ...said, text: "new" } }),
    null,
  );
  assert.equal(heard({ ...pin, reaction: "eyes" }), null);
  assert.equal(heard({ ...change, message: { ...said, attachments: [{ title: "A page" }] } }), null);
  assert.equal(heard(pin, { team_id: "T2" }), null);
});

test("in a channel shared with another organisation only removals count", () => {
  const shared = { is_ext_shared_channel: true };
  assert.equal(heard(pin, shared), null);
  assert.equal(heard({ ...change, subtype: "message_deleted", deleted_ts: "10.1" }, shared)?.kind, "deleted");
});

test("markup, blocks, attachments and files become plain text without secrets", () => {
  const text = (message: JsonObject) => chatMessage("C1", message).text;
  assert.equal(text({ text: "<!here> <@U1> <#C2|ops> &lt;b&gt; &amp;lt;" }), "@here @U1 #ops <b> &lt;");
  assert.equal(
    text({ text: "<http://a.example|a.example> <https://b.example|graph>" }),
    "a.example graph (https://b.example)",
  );
  assert.equal(text({ blocks: [{ type: "section", text: { type: "mrkdwn", text: "a &amp; b" } }] }), "a & b");
  assert.equal(
    text({ attachments: [{ fallback: "down" }, { fields: [{ title: "pod", value: "x" }] }] }),
    "down\npod: x",
  );
  assert.equal(text({ files: [{ name: "graph.png" }] }), "graph.png");
  assert.doesNotMatch(text({ text: `ghp_${"a1B2".repeat(9)}` }), /a1B2a1B2/);
});

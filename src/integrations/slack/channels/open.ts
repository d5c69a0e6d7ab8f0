// Implements the port for incident channels on Slack.
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { ChatMessage, IncidentChannels } from "../../../core/ports/incident-channels.ts";
import type { SlackSession } from "../connect.ts";
import { chatMessage } from "../receive/chat-message.ts";
import { type Calls, makeCalls } from "./calls.ts";
import { readCanvas, writeCanvas } from "./canvas.ts";
import { archive, create, invite, members, state } from "./channel.ts";
import { bookmark, pin, setTopic } from "./header.ts";
import { orRefusal } from "./rejected.ts";

/** Open it once per process, because it remembers how long each method has to wait. */
export function slackIncidentChannels({ clients, clock, home }: SlackSession): IncidentChannels {
  // The outbox's client never repeats a call by itself.
  const calls = makeCalls(clients.outbox, clock, home.botUserId);
  return {
    create: (channel) => orRefusal("create the channel", create(calls, channel)),
    setTopic: (...args) => orRefusal("set the topic", setTopic(calls, ...args)),
    invite: (...args) => orRefusal("invite people", invite(calls, ...args)),
    pin: (...args) => orRefusal("pin the message", pin(calls, ...args)),
    bookmark: (...args) => orRefusal("add bookmarks", bookmark(calls, ...args)),
    archive: (channelId) => orRefusal("archive the channel", archive(calls, channelId)),
    state: (channelId) => orRefusal("look up the channel", state(calls, channelId)),
    members: (channelId) => orRefusal("list the channel's members", members(calls, channelId)),
    message: (...args) => orRefusal("read the message", readMessage(calls, ...args)),
    writeCanvas: (...args) => orRefusal("write the canvas", writeCanvas(calls, ...args)),
    readCanvas: (channelId) => orRefusal("read the canvas", readCanvas(calls, channelId)),
  };
}

async function readMessage(calls: Calls, channel: string, ts: string): Promise<ChatMessage | null> {
  const found = await fetchMessage(calls, channel, ts);
  return found === null ? null : chatMessage(channel, found);
}

/** The history has no replies, and a thread's answer may start with its parent. */
export async function fetchMessage(calls: Calls, channel: string, ts: string): Promise<Json> {
  if (!/^\d+\.\d+$/.test(ts)) return null;
  const query = { channel, oldest: ts, latest: ts, inclusive: true, limit: 2 };
  for (const [method, args] of [
    ["conversations.history", query],
    ["conversations.replies", { ...query, ts }],
  ] as const) {
    const answer = await calls.unless(["thread_not_found"], method, args);
    const found = listAt(answer, "messages").find((entry) => textAt(entry, "ts") === ts);
    if (found !== undefined) return textAt(found, "subtype") === "tombstone" ? null : found;
  }
  return null;
}

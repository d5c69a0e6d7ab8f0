// Implements the port for incident channels on Slack.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { ChatMessage, IncidentChannels } from "../../../core/ports/incident-channels.ts";
import type { SlackSession } from "../connect.ts";
import { chatMessage } from "../receive/chat-message.ts";
import { type Calls, makeCalls } from "./calls.ts";
import { readCanvas, writeCanvas } from "./canvas.ts";
import { archive, create, invite, members, state } from "./channel.ts";
import { bookmark, pin, setTopic } from "./header.ts";
import { orRefusal } from "./rejected.ts";

/** Open it once a process: it remembers how long each method has to wait. */
export function slackIncidentChannels({ clients, clock, home }: SlackSession): IncidentChannels {
  // The outbox's client never repeats a call by itself.
  const calls = makeCalls(clients.outbox, clock, home.botUserId);
  return {
    create: (wanted) => orRefusal("create the channel", create(calls, wanted)),
    setTopic: (...of) => orRefusal("set the topic", setTopic(calls, ...of)),
    invite: (...of) => orRefusal("invite people", invite(calls, ...of)),
    pin: (...of) => orRefusal("pin the message", pin(calls, ...of)),
    bookmark: (...of) => orRefusal("add bookmarks", bookmark(calls, ...of)),
    archive: (channelId) => orRefusal("archive the channel", archive(calls, channelId)),
    state: (channelId) => orRefusal("look up the channel", state(calls, channelId)),
    members: (channelId) => orRefusal("list the channel's members", members(calls, channelId)),
    message: (...of) => orRefusal("read the message", message(calls, ...of)),
    writeCanvas: (...of) => orRefusal("write the canvas", writeCanvas(calls, ...of)),
    readCanvas: (channelId) => orRefusal("read the canvas", readCanvas(calls, channelId)),
  };
}

/** The history has no replies, and a thread's answer may start with its parent. */
async function message(calls: Calls, channel: string, ts: string): Promise<ChatMessage | null> {
  if (!/^\d+\.\d+$/.test(ts)) return null;
  const only = { channel, oldest: ts, latest: ts, inclusive: true, limit: 2 };
  for (const [method, args] of [
    ["conversations.history", only],
    ["conversations.replies", { ...only, ts }],
  ] as const) {
    const answer = await calls.unless(["thread_not_found"], method, args);
    const found = listAt(answer, "messages").find((one) => textAt(one, "ts") === ts);
    if (found !== undefined) return textAt(found, "subtype") === "tombstone" ? null : chatMessage(channel, found);
  }
  return null;
}

// Reads one message from Slack by its channel and timestamp.
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { ChatMessage } from "../../../core/ports/incident-channels.ts";
import { chatMessage } from "../receive/chat-message.ts";
import type { Calls } from "./calls.ts";

export async function readMessage(calls: Calls, channel: string, ts: string): Promise<ChatMessage | null> {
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

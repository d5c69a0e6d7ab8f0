// Decodes Slack events for an incident's timeline: joins, leaves, and marked, edited or deleted messages.
import { at, type Json, numberAt, textAt } from "../../../core/json/json.ts";
import type { ChatEvent } from "../../../core/ports/incident-channels.ts";
import { isBot, isBotsMessage, type SlackWorkspace } from "../workspace.ts";
import { chatMessage } from "./chat-message.ts";
import { isFromOurWorkspace } from "./decode-event.ts";

const markReactions = ["pushpin", "round_pushpin"];

/** This is separate from `decode`, because one edit can be both a timeline event and a corrected command. */
export function decodeTimelineEvent(body: Json, home: SlackWorkspace): ChatEvent | null {
  if (textAt(body, "type") !== "event_callback" || !isFromOurWorkspace(body, home)) return null;
  const event = at(body, "event") ?? null;
  const channelId = textAt(event, "channel") || textAt(event, "item", "channel");
  const seconds = Number(textAt(event, "event_ts")) || numberAt(body, 0, "event_time");
  if (channelId === "" || seconds <= 0) return null;
  const place = { channelId, at: Math.round(seconds * 1_000) };
  const chatEvent =
    textAt(event, "type") === "message" ? messageEvent(event, place, home) : memberEvent(event, place, home);
  // The bot reads nothing in a channel that is shared with another organisation. Removals still count.
  const isRemoval = chatEvent?.kind === "deleted" || chatEvent?.kind === "left";
  return at(body, "is_ext_shared_channel") === true && !isRemoval ? null : chatEvent;
}

type Place = Pick<ChatEvent, "channelId" | "at">;

function memberEvent(event: Json, place: Place, home: SlackWorkspace): ChatEvent | null {
  const [type, userId, ts] = [textAt(event, "type"), textAt(event, "user"), textAt(event, "item", "ts")];
  if (userId === "" || isBot(userId, home)) return null;
  if (type === "member_joined_channel") return { ...place, kind: "joined", userId };
  if (type === "member_left_channel") return { ...place, kind: "left", userId };
  const isMark = type === "reaction_added" && markReactions.includes(textAt(event, "reaction")) && ts !== "";
  return isMark ? { ...place, kind: "marked", userId, ts } : null;
}

function messageEvent(event: Json, place: Place, home: SlackWorkspace): ChatEvent | null {
  const subtype = textAt(event, "subtype");
  if (subtype !== "message_changed" && subtype !== "message_deleted") return null;
  const [before, after] = [at(event, "previous_message") ?? null, at(event, "message") ?? null];
  const isOwn = isBotsMessage(before, home) || isBotsMessage(after, home);
  const ts = textAt(event, "deleted_ts") || textAt(after, "ts") || textAt(before, "ts");
  if (isOwn || ts === "") return null;
  if (subtype === "message_deleted" || textAt(after, "subtype") === "tombstone")
    return { ...place, kind: "deleted", ts };
  const { text } = chatMessage(place.channelId, after);
  // A link's preview and a new reply come as changes too.
  return text === chatMessage(place.channelId, before).text ? null : { ...place, kind: "edited", ts, text };
}

// Decodes Slack events: commands in messages, mentions, App Home, and edits or deletions of the bot's posts.

import type { Json } from "../../../core/json/json.ts";
import { at, listAt, textAt } from "../../../core/json/json.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { isBot, isBotsMessage, type SlackWorkspace } from "../workspace.ts";
import { chatMessage } from "./chat-message.ts";
import { comparableText } from "./comparable-text.ts";
import {
  decodeFile,
  decodeLayout,
  fencedText,
  findCutBlock,
  hasVerbatimFence,
  hasWordsInFence,
  takesCodeBlock,
  textOutsideFence,
  threadTsOf,
} from "./decode-message.ts";
import type { Incoming } from "./incoming.ts";
import { findMention, type Mention } from "./mention.ts";

export function decodeEvent(body: Json, home: SlackWorkspace): Incoming {
  const event = at(body, "event") ?? null;
  const type = textAt(event, "type");
  if (!isFromOurWorkspace(body, home)) return ignored("event of another workspace");
  if (type === "app_home_opened") return decodeHome(body, event);
  if (type !== "message" && type !== "app_mention") return ignored(`event ${type}`);
  const subtype = textAt(event, "subtype");
  if (type === "message" && (subtype === "message_changed" || subtype === "message_deleted")) {
    return decodeAltered(event, home, subtype);
  }
  // Slack Connect: nothing is even read there.
  if (at(body, "is_ext_shared_channel") === true) return ignored("shared channel");
  return decodeMessage(event, home);
}

/**
 * In a channel shared within an organisation, `team_id` may be another workspace's, so `authorizations` is checked too.
 */
export function isFromOurWorkspace(body: Json, home: SlackWorkspace): boolean {
  if (textAt(body, "team_id") === home.teamId) return true;
  const teamIds = listAt(body, "authorizations").map((entry) => textAt(entry, "team_id"));
  return home.enterpriseId !== null && teamIds.includes(home.teamId);
}

/** These verbs take free text. A mention, a code block or a file in it is neither a command nor a manifest. */
const freeTextVerb = /^(?:note|follow-?up|incident(?!\s+report\s+save))\s/i;

/** The subtypes that people send: plain, with a file, with “Also send to channel”, and with `/me`. */
const typedSubtypes = ["", "file_share", "thread_broadcast", "me_message"];

/** Accepts only what a member of this workspace has typed. It ignores bots, edits, joins and other subtypes. */
export function decodeMessage(event: Json, home: SlackWorkspace): Incoming {
  const subtype = textAt(event, "subtype");
  const userId = textAt(event, "user");
  const channelId = textAt(event, "channel");
  const ts = textAt(event, "ts");
  if (!typedSubtypes.includes(subtype)) return ignored(`message ${subtype}`);
  if (at(event, "bot_id") !== undefined || at(event, "bot_profile") !== undefined || isBot(userId, home))
    return ignored("message of a bot");
  if (at(event, "edited") !== undefined || at(event, "hidden") === true) return ignored("edited message");
  // On Enterprise Grid these name the author's home workspace. The directory decides whether they are a member here.
  const teams = [textAt(event, "user_team") || textAt(event, "team"), textAt(event, "source_team")];
  if (home.enterpriseId === null && teams.some((team) => team !== "" && team !== home.teamId))
    return ignored("message of another workspace");
  if (userId === "" || channelId === "" || ts === "") return ignored("incomplete message");
  const threadTs = threadTsOf(event);
  const command = extractCommand(textAt(event, "text"), {
    threadTs,
    isDirect: textAt(event, "channel_type") === "im",
    mention: findMention(event, home.botUserId),
  });
  if (command === null) return ignored("not a command");
  const isFreeText = freeTextVerb.test(command.text);
  const usesWholeText = isFreeText || hasWordsInFence(command.text) || hasVerbatimFence(command.text);
  return {
    kind: "message",
    origin: {
      account: { enterpriseId: home.enterpriseId, teamId: home.teamId, userId },
      channelId,
      threadTs,
      surface: command.surface,
      deliveryKey: `message:${home.teamId}:${channelId}:${ts}`,
      ...(command.preface !== null && { preface: { text: command.preface, messageId: `${channelId}:${ts}` } }),
    },
    text: usesWholeText ? command.text.trim() : textOutsideFence(command.text),
    message: chatMessage(channelId, event),
    fenced: usesWholeText ? null : fencedText(event),
    ...(!usesWholeText && { layout: decodeLayout(event, command.text) }),
    cutBlock: findCutBlock(event),
    files: isFreeText ? [] : listAt(event, "files").flatMap(decodeFile),
  };
}

interface MessageContext {
  readonly threadTs: string | null;
  readonly isDirect: boolean;
  readonly mention: Mention;
}

interface TypedCommand {
  readonly text: string;
  readonly surface: "mention" | "thread";
  /** The words before a mention that does not lead the message. */
  readonly preface: string | null;
}

/**
 * Returns the command in a message, or null. The result is the same for the `message` and the `app_mention` event of one
 * message, so it does not matter which arrives first.
 */
function extractCommand(text: string, { threadTs, isDirect, mention }: MessageContext): TypedCommand | null {
  const trimmed = text.trim();
  const hasBang = trimmed.startsWith("!");
  if (hasBang && threadTs !== null) return { text: trimmed.slice(1).trim(), surface: "thread", preface: null };

  const isFreeText = hasBang ? freeTextVerb.test(trimmed.slice(1)) : isDirect && freeTextVerb.test(trimmed);
  if (mention.kind === "addressed" && !isFreeText)
    return { text: mention.command, surface: "mention", preface: mention.preface };

  // A direct message needs no mention, so one that only shows a command would be taken for it.
  const onlyShowsCommand = mention.kind === "quoted" && !hasBang && !isFreeText && !takesCodeBlock(trimmed);
  if (isDirect && trimmed !== "" && !onlyShowsCommand)
    return { text: trimmed.replace(/^!/, "").trim(), surface: "mention", preface: null };

  // This counts as a command only in an incident's channel: see `needsIncidentChannel`.
  return /^![a-z]/i.test(trimmed) ? { text: trimmed.slice(1), surface: "thread", preface: null } : null;
}

/** `!status` outside of a thread is a command only in an incident's channel. */
export const needsIncidentChannel = ({ surface, threadTs }: Origin): boolean =>
  surface === "thread" && threadTs === null;

function decodeHome(body: Json, event: Json): Incoming {
  if (textAt(event, "tab") !== "" && textAt(event, "tab") !== "home") return ignored("other tab");
  const userId = textAt(event, "user");
  if (userId === "") return ignored("incomplete event");
  return { kind: "home", userId, deliveryKey: `event:${textAt(body, "event_id")}` };
}

/** The bot's own updates also come back as `message_changed`. The editor or the new text tells them apart. */
function decodeAltered(event: Json, home: SlackWorkspace, subtype: string): Incoming {
  const before = at(event, "previous_message") ?? null;
  const after = at(event, "message") ?? null;
  if (!isBotsMessage(before, home)) return ignored("change of a message that is not the bot's");
  const deleted = subtype === "message_deleted" || textAt(after, "subtype") === "tombstone";
  const channelId = textAt(event, "channel");
  const ts = textAt(before, "ts") || textAt(event, "deleted_ts");
  if (channelId === "" || ts === "") return ignored("incomplete event");
  const editor = textAt(after, "edited", "user");
  const editorId = isBot(editor, home) ? home.botUserId : editor;
  return {
    kind: "altered",
    channelId,
    ts,
    how: deleted ? "deleted" : "edited",
    byUserId: editorId === "" ? null : editorId,
    at: Number(textAt(event, "event_ts")) || 0,
    text: deleted ? "" : comparableText(after),
    deliveryKey: `altered:${channelId}:${ts}:${textAt(event, "event_ts") || textAt(event, "ts")}`,
  };
}

const ignored = (because: string): Incoming => ({ kind: "ignored", because });

// The ports for incident channels in Slack: creating and setting them up, and receiving their events.
import type { Refusal } from "../refusal.ts";

/** Thrown when Slack rate-limits a call or does not answer. The call can be retried. */
export class TryLater extends Error {
  override readonly name = "TryLater";
  readonly afterMs: number;

  constructor(why: string, afterMs: number) {
    super(why);
    this.afterMs = afterMs;
  }
}

export interface ChatMessage {
  readonly channelId: string;
  readonly ts: string;
  /** null for a bot or a webhook. */
  readonly userId: string | null;
  /** Plain text. For a message that has only blocks or attachments, it is their text. */
  readonly text: string;
  /** The kinds of credentials that the text held before it was redacted. */
  readonly credentials?: readonly string[];
}

export interface Bookmark {
  readonly title: string;
  readonly url: string;
}

/**
 * Every call is idempotent, even after a lost answer or a restart, and may throw `TryLater`. A refusal is final, and
 * names the missing scope or workspace setting.
 */
export interface IncidentChannels {
  /** Reuses a channel of that name and kind that the bot created after `since`. `taken`: another channel has the name. */
  create(spec: {
    readonly name: string;
    readonly isPrivate: boolean;
    readonly since: number;
  }): Promise<{ readonly channelId: string } | "taken" | Refusal>;
  /** Sets the topic as plain text, cut to Slack's limit. */
  setTopic(channelId: string, topic: string): Promise<Refusal | null>;
  /** Returns the people who could not be invited. The others are members. */
  invite(channelId: string, userIds: readonly string[]): Promise<readonly string[] | Refusal>;
  pin(channelId: string, ts: string): Promise<Refusal | null>;
  bookmark(channelId: string, bookmarks: readonly Bookmark[]): Promise<Refusal | null>;
  archive(channelId: string): Promise<Refusal | null>;
  /** `gone`: it was deleted, or it is private and the bot was removed. */
  state(channelId: string): Promise<"open" | "archived" | "gone" | Refusal>;
  /** Returns the current members, without the bot. */
  members(channelId: string): Promise<readonly string[] | Refusal>;
  /** Also finds a reply in a thread. Returns null if the message was deleted. */
  message(channelId: string, ts: string): Promise<ChatMessage | null | Refusal>;
  /** Creates the channel's own canvas, or replaces all its text. */
  writeCanvas(channelId: string, markdown: string): Promise<Refusal | null>;
  /** Returns the canvas as Markdown, with people's edits, or null if the channel has none. */
  readCanvas(channelId: string): Promise<string | null | Refusal>;
}

/**
 * An event in a channel, caused by somebody other than the bot. Events can come twice and out of order. `at` is Slack's
 * time of the event, in ms.
 */
export type ChatEvent = { readonly channelId: string; readonly at: number } & (
  | { readonly kind: "joined" | "left"; readonly userId: string }
  /** Somebody reacted with 📌. */
  | { readonly kind: "marked"; readonly userId: string; readonly ts: string }
  | { readonly kind: "edited"; readonly ts: string; readonly text: string }
  | { readonly kind: "deleted"; readonly ts: string }
);

/** Neither call throws. */
export interface IncidentChannelListener {
  /** In an incident's channel, `!status` is a command outside of threads too. */
  isIncidentChannel(channelId: string): Promise<boolean>;
  onEvent(event: ChatEvent): Promise<void>;
}

// Types for the Slack outbox: messages stored with their cause and sent later, in order, within rate limits.
import type { RequestId } from "../ids.ts";
import type { Message } from "../messages/message.ts";

/** Where a message goes. */
interface Destination {
  readonly channelId: string;
  /** Thread's first message, or the key of an outbox message that starts it; null posts into the channel. */
  readonly thread: { readonly ts: string } | { readonly key: string } | null;
  /** Only this user sees it. */
  readonly ephemeralTo?: string;
}

/**
 * If `living` is set, a later row with the same `key` updates the posted message, and unsent rows of one key are merged
 * into the newest. Other rows are each sent once.
 */
export interface OutboxMessage {
  readonly key: string;
  readonly living: boolean;
  readonly to: Destination;
  readonly message: Message;
  readonly request: RequestId | null;
  /** `audit` lines may be batched into one message if they arrive faster than the channel's rate limit. */
  readonly lane: "answer" | "card" | "story" | "audit";
  /** It is made from an audit record alone. The log is stored in the clear, so this row is not encrypted either. */
  readonly copiesRecord?: true;
  /** It belongs to the request of an incident or to a rollback, and passes the other messages of its channel. */
  readonly isUrgent?: true;
  /** An update or an audit line that nobody waits for. It is held briefly, to be sent with what follows. */
  readonly routine?: boolean;
  /** A routine update is also held until the one before it is this old. */
  readonly intervalMs?: number;
  /** Any number of updates may follow, so what does not fit goes into no file. The last version must not have this. */
  readonly isRunning?: true;
  /** If it can't be posted, those who approved its request get it too, besides the requester. */
  readonly notifyApprovers?: true;
}

export interface OutboxRow extends OutboxMessage {
  readonly id: number;
  readonly createdAt: number;
  readonly attempts: number;
  /** The earliest time to send it. */
  readonly dueAt: number;
  /** For a living message: until this time an earlier attempt may still arrive in Slack. 0 if none is in doubt. */
  readonly doubtUntil: number;
}

/** The Slack message that was first posted for a key. */
export interface SentMessage {
  readonly key: string;
  readonly channelId: string;
  readonly ts: string;
  readonly sentAt: number;
}

/** A file that Slack does not take, though it took the message. */
export interface RefusedFile {
  readonly name: string;
  /** The messages that report the refusal and hold the file's text. */
  readonly asText: readonly Message[];
}

/** The key of all messages that replace the refused files of this one. */
export const filesAsTextKey = (key: string): string => `files:${key}`;

/**
 * Is notified when Slack permanently refuses a message or a file. Each call comes before the row is marked, so it may
 * come twice. If it throws, the row stays.
 */
export interface OutboxListener {
  /** `retry`: its incident is moving to another channel, so the row must wait. */
  undelivered(row: OutboxRow, reason: string, isOverLimit?: boolean): Promise<"drop" | "retry">;
  fileRefused(row: OutboxRow, file: RefusedFile): Promise<void>;
}

/** Builds a message that is posted once. `channelId` may be a person's id. */
export function postTo(channelId: string, key: string, message: Message): OutboxMessage {
  return { key, living: false, to: { channelId, thread: null }, message, request: null, lane: "answer" };
}

/** The reason of a row that the bot itself dropped, because it was out of date. */
export const outdatedReason = "request_expired";

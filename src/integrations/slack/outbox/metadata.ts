// Marks the bot's messages in Slack's metadata, so that one can be found again after a lost response.
import type { Json } from "../../../core/json/json.ts";
import { listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { isBotsMessage, type SlackWorkspace } from "../workspace.ts";

const eventType = "countersign";

/** `lastKey` is the key of the last line, where a message has several. */
export function buildMetadata(key: string, row: number, lastKey = key): Readonly<Record<string, unknown>> {
  return { event_type: eventType, event_payload: { key, row, ...(lastKey === key ? {} : { lastKey }) } };
}

export interface Mark {
  readonly key: string;
  /** Null matches any row, since all versions of an updatable message are one message. */
  readonly row: number | null;
  /** The ts of a known message that must not match. */
  readonly otherThan: string | null;
}

export interface MarkedMessage {
  readonly ts: string;
  readonly row: number;
  readonly lastKey: string;
}

/** The message that carries this mark and is ours, or null. */
export function findMarked(messages: Json, mark: Mark, home: SlackWorkspace): MarkedMessage | null {
  for (const message of listAt(messages, "messages")) {
    if (!isBotsMessage(message, home) || textAt(message, "metadata", "event_type") !== eventType) continue;
    const key = textAt(message, "metadata", "event_payload", "key");
    const row = numberAt(message, -1, "metadata", "event_payload", "row");
    const ts = textAt(message, "ts");
    const lastKey = textAt(message, "metadata", "event_payload", "lastKey") || key;
    if (key === mark.key && (mark.row === null || row === mark.row) && ts !== mark.otherThan)
      return { ts, row, lastKey };
  }
  return null;
}

// Picks the next messages to send from the due outbox rows, and merges audit lines and updates of one message.
import type { Message, Part } from "../../../core/messages/message.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";
import { maxGathered } from "./hold.ts";

/** One message to send: a row, and the other rows that are merged into it. */
export interface OutgoingMessage {
  readonly row: OutboxRow;
  readonly message: Message;
  /** Older versions of the same updatable (`living`) message, or the other audit lines. They count as sent with it. */
  readonly alsoSent: readonly number[];
  /** The keys of the other audit lines, each of which may start a thread. */
  readonly otherKeys?: readonly string[];
  /** All merged audit lines, the first included. */
  readonly lines?: readonly OutboxRow[];
}

/** Roughly the most characters of audit lines in one message. */
const maxMergedChars = 6_000;

/**
 * The key of the row's queue. Each queue is sent in order, one message at a time. Queues run in parallel, so a slow
 * message delays only its own.
 */
export function queueKey({ living, key, to }: Pick<OutboxRow, "living" | "key" | "to">): string {
  if (living) return `message ${key}`;
  if (to.thread === null) return `channel ${to.channelId}`;
  return `thread ${to.channelId} ${"ts" in to.thread ? to.thread.ts : to.thread.key}`;
}

/** Pure. Takes the due rows, oldest first, and returns at most one message for each queue that is ready. */
export function nextMessages(
  rows: readonly OutboxRow[],
  isReady: (queue: readonly OutboxRow[], key: string) => boolean,
): readonly OutgoingMessage[] {
  const queues = Map.groupBy(
    [...rows].sort((a, b) => a.id - b.id),
    queueKey,
  );
  return [...queues].flatMap(([key, queue]) => {
    const first = queue[0];
    return first === undefined || !isReady(queue, key) ? [] : [toOutgoing(first, queue)];
  });
}

function toOutgoing(first: OutboxRow, list: readonly OutboxRow[]): OutgoingMessage {
  if (first.living) return newestMessage(list);
  if (first.lane === "audit") return mergeAuditLines(first, list);
  return { row: first, message: first.message, alsoSent: [] };
}

function newestMessage(versions: readonly OutboxRow[]): OutgoingMessage {
  const [newest, ...older] = versions.toReversed();
  if (newest === undefined) throw new Error("a line without rows");
  return { row: newest, message: newest.message, alsoSent: older.map(({ id }) => id) };
}

/** Merges consecutive audit lines for the same destination, up to the first other message. */
function mergeAuditLines(first: OutboxRow, list: readonly OutboxRow[]): OutgoingMessage {
  const lines: OutboxRow[] = [];
  let chars = 0;
  for (const row of list) {
    const samePlace = JSON.stringify(row.to) === JSON.stringify(first.to);
    if (row.lane !== "audit" || !samePlace || row.message.attachments.length > 0) break;
    chars += JSON.stringify(row.message.parts).length;
    if (lines.length > 0 && (chars > maxMergedChars || lines.length >= maxGathered)) break;
    lines.push(row);
  }
  if (lines.length < 2) return { row: first, message: first.message, alsoSent: [] };
  const others = lines.slice(1);
  return {
    row: first,
    message: joinLines(lines.map(({ message }) => message)),
    alsoSent: others.map(({ id }) => id),
    otherKeys: others.map(({ key }) => key),
    lines,
  };
}

export function joinLines(lines: readonly Message[]): Message {
  const parts: Part[] = lines.flatMap((line) => line.parts);
  return { summary: `${lines.length} events: ${lines[0]?.summary}`, parts, attachments: [] };
}

/** An earlier attempt may have had fewer audit lines. The lines after its last one are still to be sent. */
export function upToLine(outgoing: OutgoingMessage, lastKey: string | undefined): OutgoingMessage {
  const { alsoSent, otherKeys } = outgoing;
  if (otherKeys === undefined || lastKey === undefined) return outgoing;
  const count = otherKeys.indexOf(lastKey) + 1;
  return { ...outgoing, alsoSent: alsoSent.slice(0, count), otherKeys: otherKeys.slice(0, count) };
}

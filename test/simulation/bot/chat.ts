// Takes the outbox's messages as Slack would, and keeps what people could read at each moment.

import type { Dispatch } from "../../../src/app/dispatch.ts";
import type { Button, Message, Part, Text } from "../../../src/core/messages/message.ts";
import { plainText } from "../../../src/core/messages/plain-text.ts";
import type { OutboxRow } from "../../../src/core/records/outbox.ts";

export interface Post {
  readonly at: number;
  readonly key: string;
  readonly request: string | null;
  readonly text: string;
  /** Who gets a notification. An edit notifies nobody. */
  readonly notifies: readonly string[];
  readonly buttons: readonly Button[];
}

export class Chat {
  readonly posts: Post[] = [];
  readonly #timestamps = new Map<string, string>();

  async deliver(dispatch: Dispatch): Promise<void> {
    const { store, clock } = dispatch.handling.deps;
    const rows = await store.outbox.due(clock.now(), 10_000);
    for (const batch of Map.groupBy(rows, ({ lane, id }) => (lane === "audit" ? lane : id)).values()) {
      const row = batch[0] as OutboxRow;
      const { key, living, to } = row;
      const isNew = !this.#timestamps.has(key);
      const ts = this.#timestamps.get(key) ?? `${this.#timestamps.size}.000001`;
      this.#timestamps.set(key, ts);
      if (row.lane !== "audit" && !key.startsWith("digest:") && (isNew || living)) {
        const { mentions, ...read } = readMessage(row.message);
        const notifies = isNew ? [...mentions, to.channelId].filter((id) => id.startsWith("U")) : [];
        this.posts.push({ at: clock.now(), key, request: row.request, notifies, ...read });
      }
      const sent = { key, channelId: to.channelId, ts, sentAt: clock.now() };
      const ids = batch.map(({ id }) => id);
      await store.outbox.markSent(ids, sent, { living, isNew });
      if (isNew) await dispatch.sent(sent);
    }
  }
}

const unfold = (part: Part): readonly Part[] =>
  part.kind === "list"
    ? part.rows.flat().flatMap(unfold)
    : part.kind === "details"
      ? part.parts.flatMap(unfold)
      : [part];

function linesOf(part: Part): readonly Text[] {
  const icon = "icon" in part ? `[${part.icon}] ` : "";
  if (part.kind === "text" || part.kind === "small") return [[icon, ...part.text]];
  if (part.kind === "heading") return [[icon, part.text]];
  if (part.kind === "steps")
    return part.steps.map(({ label, status, detail = [] }) => [`${label}: ${status} `, ...detail]);
  return part.kind === "fields" ? part.fields.map(({ label, value }) => [`${label}: `, ...value]) : [];
}

export function readMessage(message: Message) {
  const parts = message.parts.flatMap(unfold);
  const lines = parts.flatMap(linesOf);
  const spans = lines.flat().filter((span) => typeof span !== "string");
  return {
    text: lines.map(plainText).join("\n"),
    mentions: spans.flatMap((span) => (span.kind === "person" && !span.isQuiet ? [span.userId] : [])),
    buttons: parts.flatMap((part) => (part.kind === "buttons" ? [...part.buttons, ...(part.more ?? [])] : [])),
  };
}

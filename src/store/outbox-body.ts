// Writes and reads the JSON of an outbox row.
// During an upgrade an older replica may send the row. It would drop a message with details or steps, and leave out a
// menu's entries. So `message` has only what every release draws, and the real parts are stored beside it.
import type { Part, Piece } from "../core/messages/message.ts";
import { allButtons, unfoldPieces } from "../core/messages/pieces.ts";
import type { OutboxMessage } from "../core/records/outbox.ts";

export function outboxBody(row: OutboxMessage): string {
  const { parts } = row.message;
  if (!parts.some(isNewerPart)) return JSON.stringify(row);
  const older = parts.flatMap((part): readonly Part[] =>
    part.kind === "list" ? [{ ...part, rows: part.rows.map(olderPieces) }] : olderPieces([part]),
  );
  return JSON.stringify({ ...row, message: { ...row.message, parts: older }, parts });
}

export function readOutboxBody(body: string): OutboxMessage {
  const { parts, ...row } = JSON.parse(body) as OutboxMessage & { readonly parts?: readonly Part[] };
  return parts === undefined ? row : { ...row, message: { ...row.message, parts } };
}

function isNewerPart(part: Part): boolean {
  if (part.kind === "list") return part.rows.some((row) => row.some(isNewerPart));
  return part.kind === "details" || part.kind === "steps" || (part.kind === "buttons" && part.more !== undefined);
}

function olderPieces(pieces: readonly Piece[]): readonly Piece[] {
  return unfoldPieces(pieces).flatMap((leaf): readonly Piece[] => {
    if (leaf.kind === "buttons") return [{ kind: "buttons", buttons: allButtons(leaf) }];
    if (leaf.kind !== "steps") return [leaf];
    const fields = leaf.steps.map(({ label, status, detail = [] }) => ({ label, value: [`${status}. `, ...detail] }));
    return [
      { kind: "text", text: [leaf.title] },
      { kind: "fields", fields },
    ];
  });
}

// Replaces people in a message with their names as text, since Slack notifies whoever is shown by their id.

import { bold, type Message, type Part, type Piece, type Span } from "../../core/messages/message.ts";

export interface NameContext {
  /** Never rejects: it gives the id if the name is unknown. */
  nameOf(userId: string): Promise<string>;
  /** A channel in which the bot's posts mention nobody. */
  readonly quietChannel: string | null;
}

/** For a session without a directory. */
export const namingByIds: NameContext = { nameOf: async (userId) => userId, quietChannel: null };

/** "marked" covers only the people whom the message does not ask to act. */
type NameScope = "everybody" | "marked";

function userIdToName(span: Span, scope: NameScope): string | null {
  if (typeof span === "string" || span.kind !== "person") return null;
  return scope === "everybody" || span.isQuiet === true ? span.userId : null;
}

export function peopleToName(message: Message, scope: NameScope): readonly string[] {
  const found = new Set<string>();
  mapSpans(message, (span) => {
    const userId = userIdToName(span, scope);
    if (userId !== null) found.add(userId);
    return span;
  });
  return [...found];
}

/** Call it before the message is sanitized: people choose their own names. */
export async function withNames(message: Message, { nameOf }: NameContext, scope: NameScope): Promise<Message> {
  const userIds = peopleToName(message, scope);
  if (userIds.length === 0) return message;
  const names = new Map(await Promise.all(userIds.map(async (userId) => [userId, await nameOf(userId)] as const)));
  return mapSpans(message, (span) => {
    const userId = userIdToName(span, scope);
    return userId === null ? span : bold(names.get(userId) ?? userId);
  });
}

type SpanMap = (span: Span) => Span;

/** Applies a function to every span of a message, and leaves all else as it is. */
export function mapSpans(message: Message, map: SpanMap): Message {
  return { ...message, parts: message.parts.map((part) => mapPart(part, map)) };
}

function mapPart(part: Part, map: SpanMap): Part {
  if (part.kind !== "list") return mapPiece(part, map);
  return { ...part, rows: part.rows.map((row) => row.map((piece) => mapPiece(piece, map))) };
}

function mapPiece(piece: Piece, map: SpanMap): Piece {
  switch (piece.kind) {
    case "text":
    case "small":
      return { ...piece, text: piece.text.map(map) };
    case "fields":
      return { ...piece, fields: piece.fields.map((field) => ({ ...field, value: field.value.map(map) })) };
    case "details":
      return { ...piece, parts: piece.parts.map((inner) => mapPiece(inner, map)) };
    case "steps":
      return {
        ...piece,
        steps: piece.steps.map((step) =>
          step.detail === undefined ? step : { ...step, detail: step.detail.map(map) },
        ),
      };
    case "heading":
    case "code":
    case "quote":
    case "table":
    case "progress":
    case "buttons":
    case "menu":
    case "line":
      return piece;
    default:
      return piece satisfies never;
  }
}

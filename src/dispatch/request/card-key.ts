// Names a request's card in the outbox, and finds the request by that name.

import { parseRequestId, type RequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";

/** Each version has its own living message, so a card that was voted on is never edited into something else. */
export function cardKey(request: Pick<Request, "id" | "version" | "moves" | "restoredAt">): string {
  const first = request.version === 1 ? `card:${request.id}` : `card:${request.id}:${request.version}`;
  const key = request.restoredAt === undefined ? first : `${first}:restored-${request.restoredAt}`;
  return request.moves === undefined ? key : `${key}:moved-${request.moves}`;
}

/** The request whose card a message's key names, or null for any other message. */
export function requestOfCard(key: string): RequestId | null {
  const [kind, id = ""] = key.split(":");
  return kind === "card" ? parseRequestId(id) : null;
}

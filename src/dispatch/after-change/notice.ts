// Addresses the message that tells a requester of trouble after their change.

import type { OutboxMessage } from "../../core/records/outbox.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { troubleMessage } from "../render/after-change.ts";
import { cardKey } from "../request/card-key.ts";
import { undoCommand } from "../request/messages.ts";

/** An edit notifies nobody. The requester may not be in the card's channel, so they are notified where they asked. */
export function troubleNotice(deps: Deps, request: Request): OutboxMessage {
  const { id, askedIn, card } = request;
  const verdict = request.afterChange?.verdict;
  const isAtCard = askedIn.channelId === card.channelId;
  const thread = isAtCard ? { key: cardKey(request) } : askedIn.ts === null ? null : { ts: askedIn.ts };
  return {
    key: `${verdict?.kind === "mixed" ? (verdict.isOutage ? "outage" : "mixed") : "worse"}:${id}`,
    living: false,
    to: { channelId: askedIn.channelId, thread },
    message: troubleMessage(request, { undoCommand: undoCommand(deps, request), isAtCard }),
    request: id,
    lane: isAtCard ? "story" : "answer",
  };
}

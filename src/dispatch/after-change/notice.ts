// Addresses the messages that tell a requester whether their change helped.

import type { Message } from "../../core/messages/message.ts";
import type { ChangeVerdict } from "../../core/records/after-change.ts";
import type { OutboxMessage } from "../../core/records/outbox.ts";
import { isApprovedWithRun, type Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { improvementMessage, overwrittenMessage, suspectedMessage, troubleMessage } from "../render/after-change.ts";
import { cardKey } from "../request/card-key.ts";
import { undoCommand } from "../request/messages.ts";

export function troubleNotice(deps: Deps, request: Request): OutboxMessage {
  const verdict = request.afterChange?.verdict;
  const kind =
    verdict?.kind === "mixed" ? (verdict.isOutage ? "outage" : "mixed") : verdict?.isUnfixed ? "unfixed" : "worse";
  const suspects = verdict?.suspects === undefined ? "" : `-${verdict.suspects.length}`;
  const facts = { undoCommand: undoCommand(deps, request), isAtCard: isAskedAtCard(request) };
  return toRequester(request, kind + suspects, troubleMessage(request, facts));
}

export const suspectedNotice = (deps: Deps, request: Request): OutboxMessage =>
  toRequester(request, "suspected", suspectedMessage(request, undoCommand(deps, request)));

export const improvementNotice = (request: Request, verdict: ChangeVerdict): OutboxMessage =>
  toRequester(request, verdict.kind, improvementMessage(request, verdict, isAskedAtCard(request)));

export const overwrittenNotice = (request: Request, writer: string): OutboxMessage =>
  toRequester(request, "overwritten", overwrittenMessage(request, writer));

const isAskedAtCard = ({ askedIn, card }: Request): boolean => askedIn.channelId === card.channelId;

/** An edit notifies nobody. The requester may not be in the card's channel, so they are notified where they asked. */
function toRequester(request: Request, kind: string, message: Message): OutboxMessage {
  const { id, askedIn } = request;
  const isUnderCard = isAskedAtCard(request) && askedIn.ts === null && !isApprovedWithRun(request);
  const thread = askedIn.ts === null ? null : { ts: askedIn.ts };
  return {
    key: `${kind}:${id}`,
    living: false,
    to: { channelId: askedIn.channelId, thread: isUnderCard ? { key: cardKey(request) } : thread },
    message,
    request: id,
    lane: isUnderCard ? "story" : "answer",
  };
}

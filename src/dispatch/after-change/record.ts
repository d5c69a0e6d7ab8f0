// Stores what a check after a change found, with the card and the messages that follow from it, in one transaction.

import type { Attachment } from "../../core/messages/message.ts";
import type { AfterChange } from "../../core/records/after-change.ts";
import type { OutboxMessage } from "../../core/records/outbox.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { worseMessage } from "../render/after-change.ts";
import { cardKey, cardOf, undoCommandOf } from "../request/messages.ts";

/** The parts that changed. With `closedAt`, the check is over. */
export type Found = Partial<Pick<AfterChange, "workloads" | "verdict" | "closedAt">> & { readonly plot?: Attachment };

/**
 * Every verdict and the end of every window is stored here. `read` is the request that was checked: if its check or its
 * state has moved on since, nothing is stored. Returns the request as it is now.
 */
export async function recordFound(deps: Deps, read: Request, { plot, ...found }: Found): Promise<Request | null> {
  const { id } = read;
  const stored = await deps.store.transact(async (tx) => {
    const request = await tx.requests.get(id);
    const before = request?.afterChange;
    if (request === null || before === undefined || before.closedAt !== undefined) return request;
    if (request.state !== read.state || before.verdict?.at !== read.afterChange?.verdict?.at) return request;
    const next: Request = { ...request, revision: request.revision + 1, afterChange: { ...before, ...found } };
    if (!(await tx.requests.replace(next, request.revision)))
      throw new Error(`request ${id} changed within its own transaction`);
    if (found.verdict === undefined) return next;
    const card = cardOf(deps, next, { halted: null });
    const attachments = plot === undefined || request.moves !== read.moves ? [] : [plot];
    await tx.outbox.put({ ...card, message: { ...card.message, attachments } });
    if (found.verdict.kind === "worse" && before.verdict?.kind !== "worse" && !isLeftToUndo(next))
      await tx.outbox.put(worseNotice(deps, next));
    return next;
  });
  deps.nudge();
  return stored;
}

/** The card of an automatic undo says why it runs. If it does not run, or not at once, it sends the notice itself. */
function isLeftToUndo({ autoUndo }: Request): boolean {
  if (autoUndo === undefined || autoUndo.state === "not-undone") return false;
  return autoUndo.state !== "armed" || autoUndo.isDelayed !== true;
}

/** An edit notifies nobody. The requester may not be in the card's channel, so they are told where they asked. */
export function worseNotice(deps: Deps, request: Request): OutboxMessage {
  const { id, askedIn, card } = request;
  const isAtCard = askedIn.channelId === card.channelId;
  const thread = isAtCard ? { key: cardKey(request) } : askedIn.ts === null ? null : { ts: askedIn.ts };
  return {
    key: `worse:${id}`,
    living: false,
    to: { channelId: askedIn.channelId, thread },
    message: worseMessage(request, { undoCommand: undoCommandOf(deps, request), isAtCard }),
    request: id,
    lane: isAtCard ? "story" : "answer",
  };
}

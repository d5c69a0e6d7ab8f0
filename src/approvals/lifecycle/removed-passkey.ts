// The lifecycle step that voids the approvals of a passkey that was removed before its request started.

import { activeVotes, type Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { isByRemovedKey, removedKeyReason } from "../quorum/counting-votes.ts";
import type { Applied, LifecycleContext } from "./events.ts";
import { requestDetailsHint } from "./messages.ts";
import { voidedEffects, voidVotes } from "./progress.ts";
import { tallyVotes } from "./tally.ts";

export function onPasskeyRemoved(request: Request, context: LifecycleContext): Applied | Refusal {
  const voided = activeVotes(request).filter((vote) => isByRemovedKey(vote, context.eligibilities.get(vote.human)));
  const isWaiting = request.state === "pending" || request.state === "approved";
  if (!isWaiting || voided.length === 0)
    return refuse("already-so", `${request.id} is ${request.state}: ${request.says}.`, requestDetailsHint(request));

  const why = voided.map(({ voter }) => `${voter.name} ${removedKeyReason}`).join("; ");
  const next = { ...request, votes: voidVotes(request, voided, context.now) };
  return tallyVotes(next, voidedEffects(next, voided, why), context);
}

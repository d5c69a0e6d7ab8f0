// The two steps of a request that was open in a restored backup: it needs its approvals again, or it ends.

import { kindOfPlan } from "../../changes/kinds/index.ts";
import type { Nonce } from "../../core/ids.ts";
import { activeVotes, type Request, voidBreakGlassUse } from "../../core/records/request.ts";
import { formatRemainingNeed } from "../quorum/format-need.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, Effect } from "./events.ts";
import { digestJob, expireJob } from "./jobs.ts";
import { voidedEffects, voidVotes } from "./progress.ts";

const why = "the bot's store was restored from a backup";

/** Also renews the nonce, since the next version number may have been used after the backup, with its own vote forms. */
export function reopen(request: Request, { nonce, now }: { readonly nonce: Nonce; readonly now: number }): Applied {
  const { requirement } = request;
  if (requirement === null) throw new Error(`${request.id} has no approvals to ask for again`);
  const voided = activeVotes(request);
  const { asked: _, looking: __, ...kept } = request;
  const next: Request = {
    ...voidBreakGlassUse(kept, now),
    revision: request.revision + 1,
    version: request.version + 1,
    nonce,
    restoredAt: now,
    state: "planned",
    votes: voidVotes(request, voided, now),
    postedAt: null,
    quorumAt: null,
    startBy: null,
    says: formatRemainingNeed(requirement.need, []),
  };
  const people = new Map(
    [request.requester, ...voided.map(({ voter }) => voter)].map((person) => [person.userId, person]),
  );
  const effects: Effect[] = [
    auditEffect("request.replanned", next, { details: { before: request.plan.digest, lines: [], says: why } }),
    ...voidedEffects(next, voided, why),
    expireJob(next, next.expiresAt),
    { kind: "free-locks" },
    { kind: "card" },
    {
      kind: "tell",
      recipients: [...people.values()],
      message: `${request.id} needs all its approvals again, because ${why}.`,
    },
    ...digestEffects(request, next, now),
  ];
  return { request: next, effects };
}

/** Ends the request on a new card, since the old one may show what happened after the backup. */
export function endAfterRestore(request: Request, now: number): Applied {
  const { state, message } = kindOfPlan(request.plan).endAfterRestore(request, why);
  const next: Request = {
    ...request,
    revision: request.revision + 1,
    restoredAt: now,
    state,
    execution: fenceExecution(request),
    endedAt: now,
    startBy: null,
    says: message,
  };
  const ended = auditEffect("execution.ended", next, { outcome: "failed", details: { state, says: message } });
  return {
    request: next,
    effects: [ended, { kind: "free-locks" }, { kind: "card" }, ...digestEffects(request, next, now)],
  };
}

/** Stops the holder from recording more. The first change counts as possibly sent, so that a temporary one is undone. */
function fenceExecution({ execution, plan }: Request): Request["execution"] {
  if (execution === null) return null;
  const unknownStep = { index: 0, object: plan.title, state: "unknown", says: "It may have been sent." } as const;
  const steps =
    execution.steps.length > 0 ? execution.steps : [{ ...unknownStep, resourceVersion: null, auditId: null }];
  return { ...execution, fence: execution.fence + 1, steps: steps.map(({ batch: _, ...step }) => step) };
}

function digestEffects(before: Request, next: Request, now: number): readonly Effect[] {
  return before.state === "pending" && (before.asked?.userIds.length ?? 0) > 0 ? [digestJob(next, now)] : [];
}

// Gives a waiting request the approvals that it needs now: an incident stops relaxing it, or only groups may approve it.

import { asksWorkspace } from "../../core/policy/approvers.ts";
import type { Decision } from "../../core/policy/policy.ts";
import { activeVotes, type Request, type Vote } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { requirementCovers } from "../policy/steps.ts";
import { invalidVoteReason, notInGroupReason } from "../quorum/counting-votes.ts";
import { auditEffect } from "./audit-events.ts";
import { nextStageJob } from "./escalation.ts";
import type { Applied, Effect, LifecycleContext } from "./events.ts";
import { changedPowers, requireBothPolicies } from "./incident-powers.ts";
import { expireJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";
import { voidedEffects, voidVotes } from "./progress.ts";
import { tallyVotes } from "./tally.ts";

/** Whether the request counts anybody's approval, and the policy no longer does. */
export function isNarrowed(request: Request, decision: Decision): boolean {
  const { requirement } = request;
  if (requirement === null || decision.kind !== "approvals" || !asksWorkspace(requirement.need)) return false;
  return !requirementCovers(requirement, decision.requirement);
}

function votesOfOutsiders(request: Request, { eligibilities }: LifecycleContext): readonly Vote[] {
  return activeVotes(request).filter((vote) => invalidVoteReason(request, vote, eligibilities) === notInGroupReason);
}

export function onDecidedAgain(request: Request, decision: Decision, context: LifecycleContext): Applied | Refusal {
  const powers = changedPowers(request, decision);
  const cause = powers?.says ?? (isNarrowed(request, decision) ? "The policy asks for other approvers." : null);
  if (cause === null || (request.state !== "pending" && request.state !== "approved"))
    return refuse("already-so", `${request.id} needs the same approvals as before.`, requestDetailsHint(request));
  const current = requireBothPolicies(request, decision);
  const voided = powers === null ? votesOfOutsiders(current, context) : [];
  const stepped = tallyVotes(
    { ...current, votes: voidVotes(current, voided, context.now) },
    voidedEffects(current, voided, cause),
    context,
  );
  const next = stepped.request;
  if (
    next.state !== "pending" ||
    (decision.kind === "approvals" && requirementCovers(request.requirement, decision.requirement))
  )
    return stepped;
  const message = `${cause} ${request.id} now needs ${next.says}.`;
  const effects: readonly Effect[] = [
    auditEffect("execution.refused", next, { outcome: "refused", details: { refusal: "not-eligible", says: message } }),
    { kind: "tell", recipients: [request.requester], message },
    expireJob(next, next.expiresAt),
    nextStageJob(next, context.now),
  ];
  return { request: next, effects: [...effects, ...stepped.effects] };
}

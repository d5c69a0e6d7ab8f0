// Restores the usual approvals when an incident stops relaxing a request. Its existing votes still count.

import type { Decision } from "../../core/policy/policy.ts";
import type { IncidentPowers } from "../../core/records/incident-powers.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { requirementCovers } from "../policy/steps.ts";
import { requireEach } from "../policy/strictest.ts";
import { auditEffect } from "./audit-events.ts";
import { nextStageJob } from "./escalation.ts";
import type { Applied, Effect, LifecycleContext } from "./events.ts";
import { expireJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";
import { tallyVotes } from "./votes.ts";

/** An open request must satisfy both the policy under which it was made and the one in force now. */
export function requireBothPolicies(request: Request, decision: Decision): Request {
  if (decision.kind !== "approvals") return request;
  const requirement =
    request.requirement === null ? decision.requirement : requireEach(request.requirement, decision.requirement);
  const powers = changedPowers(request, decision);
  return {
    ...request,
    requirement,
    rules: [...new Set([...request.rules, ...decision.rules])],
    ...(powers && { powers }),
  };
}

/** Returns the request's new incident powers, or null if unchanged. After a downgrade another incident rule may take over. */
export function changedPowers({ powers, requirement }: Request, decision: Decision): IncidentPowers | null {
  if (powers?.isUsed !== true || decision.kind !== "approvals") return null;
  const current = decision.powers;
  if (current?.isUsed === true)
    return current.says === powers.says && requirementCovers(requirement, decision.requirement) ? null : current;
  return {
    incident: powers.incident,
    isUsed: false,
    says: current?.says ?? `No rule for ${powers.incident} applies any more.`,
  };
}

export function onDecidedAgain(request: Request, decision: Decision, context: LifecycleContext): Applied | Refusal {
  const powers = changedPowers(request, decision);
  if (powers === null || (request.state !== "pending" && request.state !== "approved"))
    return refuse("already-so", `${request.id} needs the same approvals as before.`, requestDetailsHint(request));
  const stepped = tallyVotes(requireBothPolicies(request, decision), [], context);
  const next = stepped.request;
  if (
    next.state !== "pending" ||
    (decision.kind === "approvals" && requirementCovers(request.requirement, decision.requirement))
  )
    return stepped;
  const message = `${powers.says} ${request.id} now needs ${next.says}.`;
  const effects: readonly Effect[] = [
    auditEffect("execution.refused", next, { outcome: "refused", details: { refusal: "not-eligible", says: message } }),
    { kind: "tell", recipients: [request.requester], message },
    expireJob(next, next.expiresAt),
    nextStageJob(next, context.now),
  ];
  return { request: next, effects: [...effects, ...stepped.effects] };
}

// Restores the usual approvals when an incident stops relaxing a request. Its existing votes still count.

import type { Decision } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { requirementCovers } from "../policy/steps.ts";
import { auditEffect } from "./audit-events.ts";
import { nextStageJob } from "./escalation.ts";
import type { Applied, Effect, LifecycleContext } from "./events.ts";
import { changedPowers, requireBothPolicies } from "./incident-powers.ts";
import { expireJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";
import { tallyVotes } from "./tally.ts";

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

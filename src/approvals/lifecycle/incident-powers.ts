// Applies the policy's current decision to an open request, which an incident may no longer relax.

import type { Decision } from "../../core/policy/policy.ts";
import type { IncidentPowers } from "../../core/records/incident-powers.ts";
import type { Request } from "../../core/records/request.ts";
import { requirementCovers } from "../policy/steps.ts";
import { requireEach } from "../policy/strictest.ts";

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

// Computes when an approved request may start, its start deadline, and when a waiting request expires.
import type { Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { nextOpening } from "../quorum/hours.ts";
import { noApprovalExpiresInMs, noApprovalStartWithinMs } from "./jobs.ts";

/** The later of the approvals and the planned start. */
export function startAt(plan: Pick<Plan, "notBefore">, approvedAt: number): number {
  return Math.max(approvedAt, plan.notBefore ?? approvedAt);
}

/** The start deadline. If the request has not started by then, it needs its approvals again. */
export function startDeadline(
  { plan, requirement }: Pick<Request, "plan" | "requirement">,
  approvedAt: number,
): number {
  return startAt(plan, approvedAt) + (requirement?.startWithinMs ?? noApprovalStartWithinMs);
}

/**
 * When a request stops waiting for approvals. With a planned start, it waits at least until that start's deadline. With
 * approver hours, the time counts from when they next begin, which may be tomorrow.
 */
export function expiresAt({ plan, requirement }: Pick<Request, "plan" | "requirement">, now: number): number {
  const opensAt = nextOpening(requirement?.hours ?? [], now) ?? now;
  const until = opensAt + (requirement?.expiresInMs ?? noApprovalExpiresInMs);
  return plan.notBefore === undefined ? until : Math.max(until, startDeadline({ plan, requirement }, plan.notBefore));
}

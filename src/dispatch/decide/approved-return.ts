// Decides whether the return of a timed edit may run on the approvals of its change.

import { hasEnoughApprovals } from "../../approvals/policy/steps.ts";
import type { Decision, Policy } from "../../core/policy/policy.ts";
import type { ReturnedChange } from "../../core/records/timed-edit.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

/**
 * The policy that approved the return is not asked again, or the end of a shift or of an incident would keep the
 * temporary value. Another policy decides anew, and counts the change's votes. `checkMayWrite` finds a freeze behind a denial.
 */
export function asApprovedReturn(
  { digest }: Pick<Policy, "digest">,
  { approval, hasNewRisks }: ReturnedChange,
  decision: Decision | Refusal,
): Decision | Refusal {
  if (approval === null || isRefusal(decision)) return decision;
  const isAsApproved = approval.policy === digest && !hasNewRisks;
  const allowed = { kind: "allow", rules: [], because: [], policy: digest } as const;
  if (decision.kind === "deny") return isAsApproved && decision.code !== "frozen" ? allowed : decision;
  const { rules, because } = decision;
  return isAsApproved || hasEnoughApprovals(approval.met, decision) ? { ...allowed, rules, because } : decision;
}

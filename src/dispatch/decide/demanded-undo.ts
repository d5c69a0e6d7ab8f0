// Decides about undos: refuses a change without the one that a rule demands, and lets an approved one run without votes.

import { ruleDemandingUndo } from "../../approvals/policy/demands-undo.ts";
import { hasEnoughApprovals } from "../../approvals/policy/steps.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import type { UndoneChange } from "../../core/records/auto-undo.ts";
import { findRunbookChange, type Plan } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { recheckBreakGlass } from "./recheck-break-glass.ts";

/** The rule that the plan does not meet, or null. */
export function unmetUndoRule(policy: Policy, question: Question, plan: Plan): string | null {
  return (plan.undoIfWorse ?? plan.returns) === undefined ? ruleDemandingUndo(policy, question) : null;
}

/** Covers every entry point that can't add the undo: steps, later stages, and requests that are older than the rule. */
export function checkDemandedUndo(policy: Policy, question: Question, plan: Plan): Refusal | null {
  const rule = unmetUndoRule(policy, question, plan);
  return rule === null ? null : lacksUndo(rule, plan, "This request has none.");
}

export function lacksUndo(rule: string, plan: Plan, why: string): Refusal {
  return undoDemanded(rule, findRunbookChange(plan) === undefined ? why : "A step of a run can't have one.");
}

export function undoDemanded(rule: string, why: string): Refusal {
  return refuse(
    "no-exact-undo",
    `Rule “${rule}” allows this only together with its undo. ${why}`,
    `Type \`set image\` or \`scale\` for a healthy workload, and \`rollback\` to leave a broken release. For anything else, an admin must add a rule that replaces “${rule}”.`,
  );
}

/**
 * The votes for the change count for its undo, as long as the policy asks for no more. Break-glass replaces them only
 * while its user could still use it on the change and its undo.
 */
export async function asApprovedUndo(
  deps: Deps,
  { met, request, isByBreakGlass }: Pick<UndoneChange, "met" | "request" | "isByBreakGlass">,
  decision: Decision | Refusal,
): Promise<Decision | Refusal> {
  if (isRefusal(decision) || decision.kind !== "approvals") return decision;
  if (!hasEnoughApprovals(met, decision))
    return refuse("not-eligible", `The policy now asks for more approvals than ${request} had.`, requestItHint);
  const { rules, because, policy } = decision;
  const lapsed = isByBreakGlass === true ? await checkBreakGlassHolds(deps, request) : null;
  return lapsed ?? { kind: "allow", rules, because, policy };
}

async function checkBreakGlassHolds(deps: Deps, id: RequestId): Promise<Refusal | null> {
  const change = await deps.store.requests.get(id);
  const message = `Break-glass started ${id} without its approvals, and no longer covers its undo.`;
  if (change === null) return refuse("breakglass-forbidden", message, requestItHint);
  const refusal = await recheckBreakGlass(deps, change, change.plan);
  // These two refusals are temporary, so the undo waits.
  if (refusal === null || refusal.code === "identity-unknown" || refusal.code === "groups-too-old") return refusal;
  return refuse("breakglass-forbidden", message, requestItHint);
}

export const requestItHint = "To request the undo yourself, use the button on its card.";

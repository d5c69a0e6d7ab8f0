// Decides again on a waiting request that an incident relaxed: at each vote, and when the incident changes.
// So it does on one that counts anybody's approval, since its rule may have no `from`.

import { isNarrowed } from "../../approvals/lifecycle/decided-again.ts";
import { changedPowers } from "../../approvals/lifecycle/incident-powers.ts";
import { asksWorkspace, hasDefaultApprovers } from "../../core/policy/approvers.ts";
import type { Request } from "../../core/records/request.ts";
import { isApprovedWithRun } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { decideAgain } from "../decide/decide-again.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

/** Denials that neither a sign-in nor waiting can fix. */
const finalDenials: ReadonlySet<string> = new Set(["no-rule", "denied-by-policy", "over-limit"]);

export function mayCountOutsiders({ policy }: Pick<Deps, "policy">, { requirement }: Request): boolean {
  return requirement !== null && asksWorkspace(requirement.need) && policy().rules.some(hasDefaultApprovers);
}

/** Returns the updated request. If nothing can be decided now, the policy is still checked before execution. */
export async function recheckIncidentPowers(deps: Deps, request: Request): Promise<Request> {
  const { id, powers, state, plan, isUnreadable } = request;
  const waits = state === "pending" || state === "approved";
  const mayDiffer = powers?.isUsed === true || mayCountOutsiders(deps, request);
  if (!mayDiffer || !waits || isApprovedWithRun(request) || isUnreadable === true) return request;
  // A freeze would hide which approvals it needs.
  const decision = await decideAgain(deps, request, plan, { throughFreezes: true });
  if (isRefusal(decision)) return request;
  const isDenied = decision.kind === "deny" && finalDenials.has(decision.code);
  if (!isDenied && changedPowers(request, decision) === null && !isNarrowed(request, decision)) return request;
  const next = await transition(
    deps,
    id,
    isDenied ? { kind: "called-off", message: decision.reason } : { kind: "decided-again", decision },
  );
  return isRefusal(next) ? request : next;
}

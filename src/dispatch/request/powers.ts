// Decides again on a waiting request that an incident relaxed: at each vote, and when the incident changes.

import { changedPowers } from "../../approvals/lifecycle/incident-powers.ts";
import type { Request } from "../../core/records/request.ts";
import { isApprovedWithRun } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { decideAgain } from "../decide/decide-again.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

/** Denials that neither a sign-in nor waiting can fix. */
const finalDenials: ReadonlySet<string> = new Set(["no-rule", "denied-by-policy", "over-limit"]);

/** Returns the updated request. If nothing can be decided now, the policy is still checked before execution. */
export async function recheckIncidentPowers(deps: Deps, request: Request): Promise<Request> {
  const { id, powers, state, plan, isUnreadable } = request;
  const waits = state === "pending" || state === "approved";
  if (powers?.isUsed !== true || !waits || isApprovedWithRun(request) || isUnreadable === true) return request;
  // A freeze would hide which approvals it needs.
  const decision = await decideAgain(deps, request, plan, { throughFreezes: true });
  if (isRefusal(decision)) return request;
  const isDenied = decision.kind === "deny" && finalDenials.has(decision.code);
  if (!isDenied && changedPowers(request, decision) === null) return request;
  const next = await transition(
    deps,
    id,
    isDenied ? { kind: "called-off", message: decision.reason } : { kind: "decided-again", decision },
  );
  return isRefusal(next) ? request : next;
}

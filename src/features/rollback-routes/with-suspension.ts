// Adds the suspension of the workload's app to a rollback in the cluster, where the rules and the rights allow that.

import type { Plan } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { TypedPlan } from "../../dispatch/handling.ts";
import { findObstacle, type Rollback, withContext } from "./rollback.ts";

/** `plain` is the rollback without a suspension. `planAgain` plans the same command in another context. */
export async function planWithSuspension(
  rollback: Rollback,
  plain: TypedPlan,
  planAgain: (rollback: Rollback) => Promise<TypedPlan>,
): Promise<TypedPlan> {
  if (!mayBeReverted(plain.plan)) return plain;

  const suspending = await planAgain(withContext(rollback, { owner: "cluster", suspendsApp: true }));
  if (!isRefusal(suspending.plan) && suspending.plan.end === undefined) return plain;

  const obstacle = await findObstacle(rollback, suspending);
  if (obstacle === null) return suspending;

  const { invoked, plan } = plain;
  if (isRefusal(plan)) return plain;
  return { invoked, plan: { ...plan, highlights: [...(plan.highlights ?? []), `No suspension: ${obstacle}`] } };
}

function mayBeReverted(plan: Plan | Refusal): boolean {
  return isRefusal(plan) ? plan.code === "owner-reverts" : plan.risks.some(({ kind }) => kind === "gitops-owns");
}

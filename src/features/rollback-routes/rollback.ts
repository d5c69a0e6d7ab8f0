// A typed rollback, and the steps that all of its routes use: plan a command, and ask what it would need.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { OwnerName } from "../../core/records/timed-edit.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Invoked } from "../../dispatch/api/arguments.ts";
import { planVerb } from "../../dispatch/api/plans.ts";
import { assessPlan, type RunRequirements } from "../../dispatch/api/policy.ts";
import type { PlanContext, Planner, TypedPlan } from "../../dispatch/handling.ts";

export const rollbackVerb = "rollback";

export interface Rollback {
  readonly planner: Planner;
  readonly invoked: Invoked;
  readonly context: PlanContext;
  readonly ref: ObjectRef;
}

export function withContext(rollback: Rollback, more: Partial<CommandContext>): Rollback {
  const commandContext = { ...rollback.context.commandContext, ...more };
  return { ...rollback, context: { ...rollback.context, commandContext } };
}

export function clustersOf({ planner, context, invoked }: Rollback): Clusters {
  return planner.portsFor(context.commandContext.person, invoked.action).clusters;
}

export function planRollback({ planner, invoked, context }: Rollback): Promise<Plan | Refusal> {
  return planVerb(planner, invoked, context);
}

/** Plans the rollback so that this owner makes its edits. */
export function planBy(owner: OwnerName, rollback: Rollback): Promise<Plan | Refusal> {
  return planRollback(withContext(rollback, { owner }));
}

/** Plans another command in place of the rollback. */
export async function planCommand(rollback: Rollback, command: string): Promise<TypedPlan> {
  const { planner, context } = rollback;
  const { language, verbs } = planner.deps;

  const parsed = language.parse(command, verbs);
  if (isRefusal(parsed)) return { invoked: rollback.invoked, plan: parsed };

  const invoked = await language.invoke(clustersOf(rollback), parsed, { objects: [], cluster: null, namespace: null });
  if (isRefusal(invoked)) return { invoked: rollback.invoked, plan: invoked };

  return { invoked, plan: await planVerb(planner, invoked, context) };
}

export function assess({ planner, context }: Rollback, planned: TypedPlan): Promise<RunRequirements | Refusal> {
  return assessPlan(planner.deps, planned, context.commandContext);
}

/** Why this plan could not be requested, or null. If the policy allows only `rollback`, an owner's verb is refused. */
export async function findObstacle(rollback: Rollback, planned: TypedPlan): Promise<string | null> {
  const prospect = await assess(rollback, planned);
  return isRefusal(prospect) ? prospect.message : null;
}

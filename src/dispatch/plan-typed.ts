// Plans a typed change by its own verb, unless a feature knows a better route for it.

import type { Plan } from "../core/records/plan.ts";
import type { Refusal } from "../core/refusal.ts";
import type { PlanContext, Planner, TypedPlan } from "./handling.ts";
import { firstResult } from "./hooks.ts";
import { planWithOptionalFetch } from "./optional-fetch.ts";
import type { Invoked } from "./resolve/invoke-again.ts";

export async function planTyped(planner: Planner, invoked: Invoked, context: PlanContext): Promise<TypedPlan> {
  const routed = firstResult(planner.deps, ({ route }) => route?.(planner, invoked, context));
  return routed ?? { invoked, plan: await planVerb(planner, invoked, context) };
}

/** Plans exactly this command, with its person's rights for its verb. */
export function planVerb(planner: Planner, invoked: Invoked, context: PlanContext): Promise<Plan | Refusal> {
  const ports = planner.portsFor(context.commandContext.person, invoked.action);
  return planWithOptionalFetch(planner.deps, ports, { invoked, ...context });
}

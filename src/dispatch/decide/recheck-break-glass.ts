// Checks that a use of break-glass still holds, under the current policy.

import { checkBreakGlass } from "../../approvals/policy/break-glass.ts";
import { isHuman, type Person } from "../../core/person.ts";
import type { Question } from "../../core/policy/policy.ts";
import type { Plan } from "../../core/records/plan.ts";
import { activeBreakGlassUse, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { buildQuestion } from "../plan/question.ts";

export function breakGlassQuestion(deps: Deps, request: Request, person: Person): Promise<Question | Refusal> {
  const { verb } = request.invocation;
  const action = deps.verbs.get(verb) ?? { name: verb, kind: "change" as const, params: {} };
  const context = { person, now: deps.clock.now(), dryRun: false };
  return buildQuestion(deps, { action, invocation: request.invocation }, request.plan, context);
}

/** Checks at execution that the person who used break-glass still may, under the current policy. */
export async function recheckBreakGlass(deps: Deps, request: Request, plan: Plan): Promise<Refusal | null> {
  const breakGlass = activeBreakGlassUse(request);
  const outdated = refuse(
    "breakglass-forbidden",
    `${request.id} changed after break-glass was used on it.`,
    `Read the new plan and use it again: \`/ops breakglass ${request.id} because …\``,
  );
  if (breakGlass === null) return outdated;
  const by = await deps.people.person(breakGlass.by.userId);
  if (isRefusal(by)) return by;
  if (!isHuman(by, breakGlass.by.human)) return outdated;
  const planned = { ...request, plan };
  const question = await breakGlassQuestion(deps, planned, by);
  return isRefusal(question) ? question : checkBreakGlass(deps.policy().breakGlass, { request: planned, by, question });
}

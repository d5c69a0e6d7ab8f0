// Works out what a plan needs in order to run, so that a rollback can choose among its routes.

import { checkBreakGlassPlan } from "../../approvals/policy/break-glass.ts";
import { requirementCovers } from "../../approvals/policy/steps.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Question, Requirement } from "../../core/policy/policy.ts";
import { findCommit } from "../../core/records/git.ts";
import type { Plan } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";
import { buildQuestion, type Verb } from "../plan/question.ts";
import { decideNow } from "./decide-now.ts";
import { checkDemandedUndo } from "./demanded-undo.ts";
import { originOfCommand, withIncidents } from "./with-incidents.ts";

export interface RunRequirements {
  /** null: it runs at once. */
  readonly requirement: Requirement | null;
  readonly allowsBreakGlass: boolean;
  /** Describes the plan's side effects, if they make it harder to run than the requested change. */
  readonly burden: string | null;
}

/** Refuses a plan that could not be requested. */
export async function assessPlan(
  deps: Deps,
  { invoked, plan }: { readonly invoked: Verb; readonly plan: Plan | Refusal },
  commandContext: CommandContext,
): Promise<RunRequirements | Refusal> {
  if (isRefusal(plan)) return plan;
  const { person, requestedAt: now, reason = null } = commandContext;
  const ask = async (asked: Plan) => {
    const base = await buildQuestion(deps, invoked, asked, { person, now, dryRun: false, reason });
    return withIncidents(deps, base, originOfCommand(commandContext, invoked.action.name));
  };
  const question = await ask(plan);
  if (isRefusal(question)) return question;
  const whole = await decide(deps, plan, question);
  const { steps = [] } = question;
  const burden = steps.findLast(({ sideEffect }) => sideEffect !== undefined)?.sideEffect;
  if (isRefusal(whole) || burden === undefined) return whole;
  const narrow = await ask(withTypedObjectOnly(plan));
  if (isRefusal(narrow)) return whole;
  const ownSteps = (narrow.steps ?? []).filter((step) => step.sideEffect === undefined);
  const core = await decide(deps, plan, { ...narrow, steps: ownSteps });
  return !isRefusal(core) && isHarder(whole, core) ? { ...whole, burden } : whole;
}

/** A commit's other objects, such as a migration Job, also count by their places and their risks. */
function withTypedObjectOnly(plan: Plan): Plan {
  const others = (findCommit(plan.changes)?.objects ?? []).slice(1).map(({ object }) => fullName(object));
  return {
    ...plan,
    changes: plan.changes.map((one) => (one.kind === "commit" ? { ...one, objects: one.objects.slice(0, 1) } : one)),
    risks: plan.risks.filter(({ object }) => !others.some((name) => name === object)),
  };
}

async function decide(deps: Deps, plan: Plan, question: Question): Promise<RunRequirements | Refusal> {
  const decision = await decideNow(deps, question);
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return refuse(decision.code, decision.reason, "");
  const policy = deps.policy();
  return (
    checkDemandedUndo(policy, question, plan) ?? {
      requirement: decision.kind === "approvals" ? decision.requirement : null,
      allowsBreakGlass:
        policy.breakGlass !== undefined && checkBreakGlassPlan(policy.breakGlass, plan, question) === null,
      burden: null,
    }
  );
}

/** Whether the approvals or break-glass that would start `b` would not start `a`. */
export function isHarder(a: RunRequirements, b: RunRequirements): boolean {
  if (a.requirement === null) return false;
  return !requirementCovers(b.requirement, a.requirement) || (b.allowsBreakGlass && !a.allowsBreakGlass);
}

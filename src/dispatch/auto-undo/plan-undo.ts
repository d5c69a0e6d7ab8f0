// Plans and decides an armed undo for the workload as it is now. It stores nothing.

import { newRequestId, type RequestId } from "../../core/ids.ts";
import type { Decision, Question } from "../../core/policy/policy.ts";
import type { UndoneChange } from "../../core/records/auto-undo.ts";
import type { Plan } from "../../core/records/plan.ts";
import { activeBreakGlassUse, type Request } from "../../core/records/request.ts";
import { isErasedCommand } from "../../core/records/secret-input.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { decideNow } from "../decide/decide-now.ts";
import { asApprovedUndo } from "../decide/demanded-undo.ts";
import { commandContextOfRequest } from "../execute/context.ts";
import type { ExecutionContext } from "../handling.ts";
import { preparePlan } from "../plan/prepare.ts";
import type { Invoked } from "../resolve/invoke-again.ts";
import { invokeAgain } from "../resolve/invoke-again.ts";
import { checkAsApproved, notAsApproved } from "./as-approved.ts";

interface DueUndo {
  readonly invoked: Invoked;
  readonly plan: Plan;
  readonly commandContext: CommandContext & { readonly requestId: RequestId };
  /** A halt or a freeze does not refuse it: its request waits for their end. */
  readonly decide: (question: Question) => Promise<Decision | Refusal>;
}

const lostValuesText = "Its old values can't be decrypted, since the encryption key was lost.";

export function approvalOf(change: Request): Pick<UndoneChange, "request" | "met" | "isByBreakGlass"> {
  const breakGlass = activeBreakGlassUse(change) === null ? {} : ({ isByBreakGlass: true } as const);
  return { request: change.id, met: change.requirement, ...breakGlass };
}

/** Refuses a plan that the change's approvals don't cover. */
export async function planUndo(execution: ExecutionContext, change: Request): Promise<DueUndo | Refusal> {
  const { deps, clusters, requester } = execution;
  if (isRefusal(requester)) return requester;
  const planned = change.plan.undoIfWorse;
  const action = planned && deps.verbs.get(planned.verb);
  if (planned === undefined || action === undefined) return notAsApproved;
  if (isErasedCommand(change.plan, planned)) return { ...notAsApproved, message: lostValuesText };
  const invoked = await invokeAgain(clusters, action, planned);
  if (isRefusal(invoked)) return invoked;
  const commandContext = {
    ...commandContextOfRequest(change, requester),
    requestedAt: deps.clock.now(),
    requestId: newRequestId(deps.random),
    owner: planned.byOwner?.owner ?? "cluster",
    undoes: change.plan.changes,
  } as const;
  const ports = execution.portsFor(requester, action);
  const { args, invocation } = invoked;
  const plan = await preparePlan(deps, ports, {
    action,
    args,
    invocation,
    commandContext,
    digestKey: change.digestKey,
  });
  if (isRefusal(plan)) return plan;
  const decide = async (question: Question) =>
    asApprovedUndo(deps, approvalOf(change), await decideNow(deps, question, { throughFreezes: true }));
  return (await checkAsApproved(ports, change, plan)) ?? { invoked, plan, commandContext, decide };
}

// Records what happened to one change of a request, guarded by the fencing token of its runner.
import type { ExecutorEvent } from "../../approvals/lifecycle/events.ts";
import { changeView } from "../../changes/view.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { PlannedChange } from "../../core/records/plan.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ChangeStep, EarlyOutcome, ExecutionDeps } from "../handling.ts";
import { transition } from "./transition.ts";

/** What happened to a change. The rest of its record follows from the change. */
export type StepFacts = Pick<StepRecord, "state" | "says"> & Partial<StepRecord>;

type Task = Pick<ChangeStep<PlannedChange>, "index" | "holder" | "change">;

export function stepEvent({ index, holder, change }: Task, facts: StepFacts): ExecutorEvent {
  const step: StepRecord = { index, object: changeView(change).name, resourceVersion: null, auditId: null, ...facts };
  return { kind: "step-recorded", ...holder, step };
}

export async function recordChangeStep(
  execution: ExecutionDeps,
  request: Request,
  task: Task & { readonly followedBy?: readonly ExecutorEvent[] },
  facts: StepFacts,
): Promise<Request | Refusal> {
  return transition(execution.deps, request.id, stepEvent(task, facts), { followedBy: task.followedBy ?? [] });
}

/** Stores the events in one transaction. */
export async function recordTogether(
  { deps }: ExecutionDeps,
  request: Request,
  [first, ...followedBy]: readonly ExecutorEvent[],
): Promise<Request | Refusal> {
  return first === undefined ? request : transition(deps, request.id, first, { followedBy });
}

export const findStep = ({ execution }: Request, index: number): StepRecord | undefined =>
  execution?.steps.findLast((step) => step.index === index);

/** Records that the last intent led to no call, so that nobody needs to look the change up. */
export async function recordUnsent(
  execution: ExecutionDeps,
  request: Request,
  task: ChangeStep<PlannedChange>,
  why: string,
): Promise<Request | Refusal> {
  const state = task.mayArrive === true ? "unknown" : "not-started";
  const recorded = await recordChangeStep(execution, request, task, { state, says: why });
  return isRefusal(recorded) && recorded.code === "already-so" ? request : recorded;
}

/** The request goes on under a new lease. If another runner has taken over already, that one looks the change up. */
export async function leaveUnsent(
  execution: ExecutionDeps,
  request: Request,
  task: ChangeStep<PlannedChange>,
): Promise<EarlyOutcome> {
  await recordUnsent(execution, request, task, tooSlow);
  return leaseRanOut;
}

export const tooSlow = "The bot was too slow to send it in time.";
export const leaseRanOut: EarlyOutcome = { kind: "lost", message: "the lease ran out before the call was sent" };

/** A release knows its members by their uids. */
export function createdUid(
  { plan }: Request,
  { change }: { readonly change: PreviewedChange },
  uid: string,
): Pick<StepRecord, "createdId"> {
  return plan.applied !== undefined && change.operation === "create" && uid !== "" ? { createdId: uid } : {};
}

export function lostOrHalted(refusal: Refusal): EarlyOutcome {
  if (refusal.code === "halted")
    return {
      kind: "stopped",
      outcome: "failed",
      message: "Halted before the next change. Earlier changes are written.",
    };
  return { kind: "lost", message: refusal.message };
}

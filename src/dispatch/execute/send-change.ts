// Records the intent to write one object, and then sends its call once.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { displayedPath } from "../../changes/hidden-change.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { Deps } from "../deps.ts";
import type { ChangeStep, EarlyOutcome, ExecutionContext } from "../handling.ts";
import { leaseMs, writeDeadlineMs } from "./context.ts";
import { keepLeaseDuring } from "./keep-lease.ts";
import { checkNotStopped } from "./may-write.ts";
import { formatStopped, stopInDoubt } from "./record-result.ts";
import { leaveUnsent, lostOrHalted, recordChangeStep, type StepFacts } from "./step.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";
import { type WriteInput, type WriteResult, writeChange } from "./write-change.ts";

export type SendResult = Exclude<WriteResult, { kind: "late" | "forbidden" }>;

type Sent = { readonly kind: "sent"; readonly request: Request; readonly result: SendResult } | EarlyOutcome;

/** The intent is durable before the call; a lease that is over by then sends nothing. */
export async function send(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
): Promise<Sent> {
  const { deps } = execution;
  const { holder, change } = task;
  const heartbeat = { kind: "heartbeat", ...holder, leaseMs } as const;
  const renewing = { ...task, followedBy: [heartbeat] };
  const intended = await recordChangeStep(execution, request, renewing, intendedStep(change));
  if (isRefusal(intended) && intended.code === "halted") return stopBeforeSend(execution, request, task, intended);

  const isRepeated = isRefusal(intended) && intended.code === "already-so";
  const held = isRepeated ? await transition(deps, request.id, heartbeat) : intended;
  if (isRefusal(held)) return lostOrHalted(held);

  const cluster = execution.clusters.get(change.object.cluster);
  if (cluster === null)
    return { kind: "stopped", outcome: "failed", message: `Cluster ${change.object.cluster} is no longer configured.` };

  const checkBeforeSend = createLastCheck(deps, held, holder);
  const input = { ...writeSettings(deps, request, change), cluster, checkBeforeSend };
  const result = await keepLeaseDuring(deps, { id: request.id, holder }, () => writeChange(input));

  if (result.kind === "late") return leaveUnsent(execution, held, task);
  if (result.kind !== "forbidden") return { kind: "sent", request: held, result };

  const { refusal } = result;
  // A check without an answer forbids nothing for good. It is waited for like a cluster that does not answer.
  if (isOutage(refusal)) return { kind: "sent", request: held, result: { kind: "refused", refusal } };
  return stopBeforeSend(execution, held, task, refusal);
}

export const intendedStep = (change: PreviewedChange): StepFacts => ({
  state: "intended",
  says: `${change.call.method} ${displayedPath(change)}`,
});

export function writeSettings(
  deps: Deps,
  { id, invocation, plan }: Request,
  change: PreviewedChange,
): Omit<WriteInput, "cluster" | "checkBeforeSend"> {
  return {
    change,
    requestId: id,
    deadlineMs: writeDeadlineMs,
    unstablePaths: clusterConfig(deps, change.object.cluster)?.unstablePaths ?? [],
    mayBeGone: change.operation === "delete" && (invocation.args.others ?? plan.applied) !== undefined,
  };
}

/** Returns the check right before a call: nothing is halted or frozen, and the call ends within the lease. */
export function createLastCheck(deps: Deps, request: Request, holder: Holder): WriteInput["checkBeforeSend"] {
  let leaseUntil = request.execution?.leaseUntil ?? 0;
  const fitsInLease = (): boolean => deps.clock.now() + writeDeadlineMs <= leaseUntil;

  return async () => {
    // A slow read need not cost the lease.
    const renewed = fitsInLease()
      ? null
      : await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs });
    if (renewed !== null && !isRefusal(renewed)) leaseUntil = renewed.execution?.leaseUntil ?? 0;

    const refusal = await checkNotStopped(deps, request);
    return refusal ?? (fitsInLease() ? null : "late");
  };
}

/** The call has become forbidden. If its intent is recorded, this records that it was not sent. */
async function stopBeforeSend(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
  refusal: Refusal,
): Promise<EarlyOutcome> {
  if (task.mayArrive === true) return stopInDoubt(execution, request, task, refusal.message);

  const isKnown = request.execution?.steps.some(({ index }) => index === task.index) === true;
  const unsent = isKnown
    ? await recordChangeStep(execution, request, task, { state: "refused", says: `Not sent: ${refusal.message}` })
    : request;
  if (isRefusal(unsent)) return lostOrHalted(unsent);
  return { kind: "stopped", outcome: "failed", message: formatStopped(unsent, refusal) };
}

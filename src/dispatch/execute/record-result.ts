// Records how the write of one object has ended, and says whether the plan goes on.

import { displayedObject } from "../../changes/hidden-change.ts";
import { fullName, isEviction } from "../../core/kube/kube.ts";
import { isPartlyWritten } from "../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { type Request, writtenAsApproved } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ChangeStep, EarlyOutcome, ExecutionContext, StepOutcome } from "../handling.ts";
import { finishChange, needsFinishing } from "./finish-change.ts";
import { unknownOutcome } from "./in-doubt.ts";
import { createdUid, lostOrHalted, recordChangeStep, recordUnsent } from "./step.ts";
import { eventsAfterLastWrite } from "./verify.ts";
import { formatChangedPaths, type WriteResult } from "./write-change.ts";

type Task = ChangeStep<PreviewedChange>;
type Result<Kind extends WriteResult["kind"]> = Extract<WriteResult, { readonly kind: Kind }>;

export function recordResult(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  result: Result<"gone" | "written" | "changed">,
): Promise<StepOutcome> {
  switch (result.kind) {
    case "gone":
      return recordGone(execution, request, task);
    case "written":
      return recordWritten(execution, request, task, result);
    case "changed":
      return recordChanged(execution, request, task, result);
  }
}

async function recordGone(execution: ExecutionContext, request: Request, task: Task): Promise<StepOutcome> {
  const says = `The ${task.change.object.kind.singular} has gone by itself.`;
  const step = await recordChangeStep(execution, request, task, { state: "found-done", says });
  return isRefusal(step) ? lostOrHalted(step) : { kind: "stepped", request: step };
}

async function recordWritten(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  { resourceVersion, auditId, stamps, uid }: Result<"written">,
): Promise<StepOutcome> {
  const says = isEviction(task.change.call) ? "Evicted." : writtenAsApproved;
  const isAtEnd = task.index === request.plan.changes.length - 1;
  const isLast = isAtEnd && !needsFinishing(task.change) && task.change.isAwaited !== true;
  const ending = { ...task, followedBy: isLast ? eventsAfterLastWrite(task.holder) : [] };
  const record = { state: "written", says, resourceVersion, auditId, stamps } as const;
  const step = await recordChangeStep(execution, request, ending, { ...record, ...createdUid(request, task, uid) });
  if (isRefusal(step)) return lostOrHalted(step);

  await finishChange(execution, request, task);
  return { kind: "stepped", request: step };
}

async function recordChanged(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  { paths, resourceVersion, auditId, stamps, uid }: Result<"changed">,
): Promise<StepOutcome> {
  const message = formatChangedPaths(task.change, paths);
  const record = { state: "changed", says: message, resourceVersion, auditId, stamps } as const;
  const step = await recordChangeStep(execution, request, task, { ...record, ...createdUid(request, task, uid) });
  return isRefusal(step) ? lostOrHalted(step) : { kind: "stopped", outcome: "failed", message };
}

export async function handleRefusal(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  message: string,
): Promise<EarlyOutcome> {
  if (task.mayArrive === true) return stopInDoubt(execution, request, task, message);

  const step = await recordChangeStep(execution, request, task, { state: "refused", says: message });
  if (isRefusal(step)) return lostOrHalted(step);
  const others = request.plan.changes.length > 1 ? ` ${formatWrittenCount(step)}` : "";
  return {
    kind: "stopped",
    outcome: "failed",
    message: `Stopped at ${fullName(displayedObject(task.change))}: ${message}${others}`,
  };
}

/** That the second call was stopped says nothing about the first. */
export async function stopInDoubt(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  why: string,
): Promise<EarlyOutcome> {
  const step = await recordUnsent(execution, request, task, why);
  if (isRefusal(step)) return lostOrHalted(step);
  return unknownOutcome(task.change, request, `its first call may still arrive late, and no second one landed. ${why}`);
}

export const formatStopped = (request: Request, refusal: Refusal): string =>
  `${formatWrittenCount(request)} Stopped: ${refusal.message}`;

/** Says how many changes were written, so that a person who froze or halted midway knows what they stopped. */
export function formatWrittenCount(request: Request): string {
  // The end of such a request names its objects.
  if (isPartlyWritten(request)) return "";
  const all = request.plan.changes.length;
  const done = (request.execution?.steps ?? []).filter(
    ({ state }) => state === "written" || state === "found-done",
  ).length;
  return done === 0 ? "Nothing was written." : `${done} of ${all} changes were written, ${all - done} were not.`;
}

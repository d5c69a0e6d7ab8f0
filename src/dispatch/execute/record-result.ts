// Records how the write of one object has ended, and says whether the plan goes on.

import { displayedObject } from "../../changes/hidden-change.ts";
import { fullName, isEviction } from "../../core/kube/kube.ts";
import { isPartlyWritten } from "../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { type Request, writtenAsApproved } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { withFullStop } from "../../core/text/full-stop.ts";
import type { ChangeStep, EarlyOutcome, ExecutionContext, StepOutcome } from "../handling.ts";
import { finishChange, needsFinishing } from "./finish-change.ts";
import { unknownOutcome } from "./in-doubt.ts";
import { createdUid, lostOrHalted, recordChangeStep, recordUnsent, type StepFacts } from "./step.ts";
import { eventsAfterLastWrite } from "./verify.ts";
import { formatChangedPaths, type WriteResult } from "./write-change.ts";

type Task = ChangeStep<PreviewedChange>;
type Landed = Extract<WriteResult, { readonly kind: "gone" | "written" | "changed" }>;

export async function recordResult(
  execution: ExecutionContext,
  request: Request,
  task: Task,
  result: Landed,
): Promise<StepOutcome> {
  const facts = landedStep(request, task, result);
  const isUnfinished = needsFinishing(task.change, result);
  const isAtEnd = task.index === request.plan.changes.length - 1 && task.change.isAwaited !== true;
  const isLast = result.kind === "written" && isAtEnd && !isUnfinished;

  const followedBy = isLast ? eventsAfterLastWrite(task.holder) : [];
  const recorded = await recordChangeStep(execution, request, { ...task, followedBy }, facts);
  if (isRefusal(recorded)) return lostOrHalted(recorded);
  if (result.kind === "changed") return { kind: "stopped", outcome: "failed", message: facts.says };

  if (isUnfinished) await finishChange(execution, request, task);
  return { kind: "stepped", request: recorded };
}

export function landedStep(request: Request, task: Task, result: Landed): StepFacts {
  const { change } = task;
  if (result.kind === "gone")
    return { state: "found-done", says: `The ${change.object.kind.singular} has gone by itself.` };

  const { resourceVersion, auditId, stamps, uid } = result;
  const stored = { resourceVersion, auditId, stamps, ...createdUid(request, task, uid) };
  if (result.kind === "changed") return { state: "changed", says: formatChangedPaths(change, result.paths), ...stored };
  return { state: "written", says: isEviction(change.call) ? "Evicted." : writtenAsApproved, ...stored };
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
  return { kind: "stopped", outcome: "failed", message: formatRefused(step, task, message) };
}

export const formatWithHint = ({ message, hint }: Refusal): string => `${withFullStop(message)} ${hint}`;

export function formatRefused(request: Request, { change }: Task, message: string): string {
  const others = request.plan.changes.length > 1 ? ` ${formatWrittenCount(request)}` : "";
  return `Stopped at ${fullName(displayedObject(change))}: ${message}${others}`;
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
  const doubt = `the write was not confirmed, and may still arrive late. The bot could not repeat it. ${why}`;
  return unknownOutcome(task.change, request, doubt);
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

// Applies one change of an object. It tries again after a conflict or a call that did not land, and holds the request at a fault.

import { displayedObject } from "../../changes/hidden-change.ts";
import { fullName, isEviction } from "../../core/kube/kube.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ExecutionContext, PlanStep, StepOutcome } from "../handling.ts";
import { type Held, heldBy, heldByThrottling } from "./hold.ts";
import { formatWithHint, handleRefusal, recordResult } from "./record-result.ts";
import { replanChange } from "./replan-change.ts";
import { isRetriedUnderLease, throttleRetriesFor } from "./retry-throttled.ts";
import { type SendResult, send } from "./send-change.ts";
import { findStep, lostOrHalted, recordChangeStep, recordUnsent } from "./step.ts";
import { isOutage } from "./transient.ts";
import { resolveUnknownOutcome } from "./unknown-outcome.ts";

/** How often a write is tried when it conflicts. */
const maxAttempts = 5;

interface Attempt {
  readonly execution: ExecutionContext;
  readonly request: Request;
  readonly retries: ReturnType<typeof throttleRetriesFor>;
  /** From 1. */
  readonly number: number;
  /** Its change is the approved one, or the same one as it was planned again after a conflict. */
  readonly task: PlanStep<PreviewedChange>;
  /** Set if the last two calls got no answer. The next one waits, even if it could be sent now. */
  readonly fault?: Held;
}

type AttemptOutcome = StepOutcome | { readonly kind: "again"; readonly next: Attempt };

export async function applyObjectChange(
  execution: ExecutionContext,
  request: Request,
  task: PlanStep<PreviewedChange>,
): Promise<StepOutcome> {
  let attempt: Attempt = { execution, request, task, retries: throttleRetriesFor(task.change), number: 1 };

  while (attempt.number <= maxAttempts || attempt.task.known !== undefined) {
    if (attempt.number > 1 && task.mustLeave()) return { kind: "left" };
    const outcome = await (attempt.task.known === undefined ? sendOnce(attempt) : lookUpAndSend(attempt));
    if (outcome.kind !== "again") return outcome;
    attempt = outcome.next;
  }
  return giveUp(attempt);
}

function giveUp({ execution, request, task }: Attempt): Promise<StepOutcome> {
  const message = `${fullName(displayedObject(task.change))} kept changing at the same time. Nothing was written after ${maxAttempts} attempts.`;
  return handleRefusal(execution, request, task, message);
}

async function lookUpAndSend(earlier: Attempt): Promise<AttemptOutcome> {
  const { execution, request } = earlier;
  const resolved = await resolveUnknownOutcome(execution, request, earlier.task);
  if (resolved.kind !== "not-done") return resolved;

  const attempt = { ...earlier, task: { ...earlier.task, mayArrive: resolved.mayArrive === true } };
  if (attempt.fault !== undefined) return holdUnsent(attempt, attempt.fault);
  if (attempt.number > maxAttempts) return giveUp(attempt);

  const refusal = await attempt.task.maySend(request);
  return refusal === null ? sendOnce(attempt) : holdOrStop(attempt, refusal, `Not sent again: ${refusal.message}`);
}

async function sendOnce(attempt: Attempt): Promise<AttemptOutcome> {
  const sent = await send(attempt.execution, attempt.request, attempt.task);
  return sent.kind === "sent" ? handleResult({ ...attempt, request: sent.request }, sent.result) : sent;
}

function handleResult(attempt: Attempt, result: SendResult): Promise<AttemptOutcome> {
  switch (result.kind) {
    case "turned-away":
      return isRetriedUnderLease(attempt.request, result, attempt.execution.deps.clock.now())
        ? retryTurnedAway(attempt, result)
        : holdUnsent(attempt, heldByThrottling(result));
    case "unknown":
      return afterLostAnswer(attempt, result.says);
    case "stale":
      return afterConflict(attempt);
    case "refused":
      return holdOrStop(attempt, result.refusal, formatWithHint(result.refusal));
    case "gone":
    case "written":
    case "changed":
      return recordResult(attempt.execution, attempt.request, attempt.task, result);
  }
}

/** For a refusal after which nothing was written. */
function holdOrStop(attempt: Attempt, refusal: Refusal, message: string): Promise<StepOutcome> {
  if (isOutage(refusal)) return holdUnsent(attempt, heldBy(refusal));
  return handleRefusal(attempt.execution, attempt.request, attempt.task, message);
}

async function holdUnsent({ execution, request, task }: Attempt, held: Held): Promise<StepOutcome> {
  const recorded = await recordUnsent(execution, request, task, held.message);
  return isRefusal(recorded) ? lostOrHalted(recorded) : held;
}

/** These retries have limits of their own, so they use up no attempt. */
async function retryTurnedAway(attempt: Attempt, response: TurnedAway): Promise<AttemptOutcome> {
  const { execution, request, task, retries } = attempt;
  const waited = await retries.wait(execution, request, task, response);
  switch (waited.kind) {
    case "left":
    case "lost":
      return waited;
    case "held":
      return holdUnsent(attempt, waited);
    case "none":
      return handleRefusal(execution, request, task, waited.message);
    case "again": {
      // The read before each eviction shows whether an earlier one has arrived.
      const known = task.mayArrive === true && !isEviction(task.change.call) ? task.known : undefined;
      return { kind: "again", next: { ...attempt, task: { ...task, known } } };
    }
  }
}

/** The next attempt first finds out whether the call has landed. */
async function afterLostAnswer(attempt: Attempt, says: string): Promise<AttemptOutcome> {
  const { execution, request, task } = attempt;
  const marked = await recordChangeStep(execution, request, task, { state: "unknown", says });
  if (isRefusal(marked)) return lostOrHalted(marked);

  const known = findStep(marked, task.index);
  const sentBefore = execution.deps.clock.now();
  const next: Attempt = { ...attempt, number: attempt.number + 1, task: { ...task, known, sentBefore } };
  return { kind: "again", next: task.known === undefined ? next : { ...next, fault: { kind: "held", message: says } } };
}

async function afterConflict(attempt: Attempt): Promise<AttemptOutcome> {
  const { execution, request, task } = attempt;
  const number = attempt.number + 1;
  // The name may be taken by the first call, which arrived late after all.
  if (task.mayArrive === true) return { kind: "again", next: { ...attempt, number } };

  const change = isEviction(task.change.call) ? task.change : await replanChange(execution, request, task.change);
  if (isRefusal(change)) return holdOrStop(attempt, change, change.message);
  return { kind: "again", next: { ...attempt, number, task: { ...task, change, known: undefined } } };
}

// Applies one change of an object. It tries again after throttling, a conflict, or a call that surely did not land.

import { displayedObject } from "../../changes/hidden-change.ts";
import { textAt } from "../../core/kube/fields.ts";
import { fullName, isEviction } from "../../core/kube/kube.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges } from "../../core/records/plan.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import type { ExecutionContext, PlanStep, StepOutcome } from "../handling.ts";
import { previewAll } from "../plan/preview.ts";
import { planAgain } from "./context.ts";
import { handleRefusal, recordResult } from "./record-result.ts";
import { throttleRetriesFor } from "./retry-throttled.ts";
import { type SendResult, send } from "./send-change.ts";
import { lostOrHalted, recordChangeStep } from "./step.ts";
import { resolveUnknownOutcome } from "./unknown-outcome.ts";
import { hasSameMeaning } from "./write-change.ts";

/** How often a write is tried when it conflicts. */
const maxAttempts = 5;

/** What all attempts share. */
interface Writer {
  readonly execution: ExecutionContext;
  readonly task: PlanStep<PreviewedChange>;
  readonly retries: ReturnType<typeof throttleRetriesFor>;
}

interface Attempt {
  /** From 1. */
  readonly number: number;
  readonly request: Request;
  /** The approved change, or the same one as it was planned again after a conflict. */
  readonly change: PreviewedChange;
  /** The record of an earlier call that may have landed. */
  readonly known: StepRecord | undefined;
}

type AttemptOutcome = StepOutcome | { readonly kind: "again"; readonly next: Attempt };

export async function applyObjectChange(
  execution: ExecutionContext,
  request: Request,
  task: PlanStep<PreviewedChange>,
): Promise<StepOutcome> {
  const writer: Writer = { execution, task, retries: throttleRetriesFor(task.change) };
  let attempt: Attempt = { number: 1, request, change: task.change, known: task.known };

  while (attempt.number <= maxAttempts) {
    if (attempt.number > 1 && task.mustLeave()) return { kind: "left" };
    const outcome = await attemptWrite(writer, attempt);
    if (outcome.kind !== "again") return outcome;
    attempt = outcome.next;
  }

  const message = `${fullName(displayedObject(attempt.change))} kept changing at the same time. Nothing was written after ${maxAttempts} attempts.`;
  return handleRefusal(execution, attempt.request, task, message);
}

async function attemptWrite(writer: Writer, attempt: Attempt): Promise<AttemptOutcome> {
  const { execution, task } = writer;
  const { request, change, known } = attempt;

  if (known !== undefined) {
    const resolved = await resolveUnknownOutcome(execution, request, { ...task, change });
    if (resolved.kind !== "not-done") return resolved;
    const refusal = await task.maySend(request);
    if (refusal !== null) return handleRefusal(execution, request, task, `Not sent again: ${refusal.message}`);
  }

  const sent = await send(execution, request, { ...task, change });
  if (sent.kind === "stopped" || sent.kind === "lost") return sent;
  return handleResult(writer, { ...attempt, request: sent.request }, sent.result);
}

function handleResult(writer: Writer, attempt: Attempt, result: SendResult): Promise<AttemptOutcome> {
  switch (result.kind) {
    case "turned-away":
      return afterThrottling(writer, attempt, result);
    case "unknown":
      return afterLostAnswer(writer, attempt, result.says);
    case "stale":
      return afterConflict(writer, attempt);
    case "refused":
    case "gone":
    case "written":
    case "changed":
      return recordResult(writer.execution, attempt.request, { ...writer.task, change: attempt.change }, result);
  }
}

/** Throttling has limits of its own, so it uses up no attempt. */
async function afterThrottling(
  { execution, task, retries }: Writer,
  attempt: Attempt,
  response: TurnedAway,
): Promise<AttemptOutcome> {
  const waited = await retries.wait(execution, attempt.request, task, response);
  switch (waited.kind) {
    case "left":
    case "lost":
      return waited;
    case "none":
      return handleRefusal(execution, attempt.request, task, waited.message);
    case "again":
      return { kind: "again", next: attempt };
  }
}

/** The next attempt first finds out whether the call has landed. */
async function afterLostAnswer({ execution, task }: Writer, attempt: Attempt, says: string): Promise<AttemptOutcome> {
  const marked = await recordChangeStep(execution, attempt.request, task, { state: "unknown", says });
  if (isRefusal(marked)) return lostOrHalted(marked);

  const known = marked.execution?.steps.find((step) => step.index === task.index);
  return { kind: "again", next: { ...attempt, number: attempt.number + 1, known } };
}

async function afterConflict({ execution, task }: Writer, attempt: Attempt): Promise<AttemptOutcome> {
  const { request, change, known } = attempt;
  const number = attempt.number + 1;
  // The name may be taken by the first call, which arrived late after all.
  if (known !== undefined && change.operation === "create") return { kind: "again", next: { ...attempt, number } };

  const replanned = isEviction(change.call) ? change : await replanChange(execution, request, change);
  if (isRefusal(replanned)) return handleRefusal(execution, request, task, replanned.message);
  return { kind: "again", next: { number, request, change: replanned, known: undefined } };
}

/** Replans after a conflict, and goes on only if the change means exactly what was approved. */
async function replanChange(
  execution: ExecutionContext,
  request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal> {
  const replan = request.plan.applied === undefined ? findInNewPlan : previewAgain;
  const replanned = await replan(execution, request, approved);
  if (isRefusal(replanned) || (replanned !== undefined && hasSameMeaning(replanned, approved))) return replanned;
  const name = fullName(approved.object);
  const message = `${name} changed after the approval, so the approved change no longer fits. Nothing was written to it.`;
  return refuse("plan-drifted", message, execution.deps.messages.formatRequestAgainHint(execution.deps.verbs, request));
}

async function findInNewPlan(
  execution: ExecutionContext,
  request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal | undefined> {
  const plan = await planAgain(execution, request);
  if (isRefusal(plan)) return plan;
  if (plan.timesGrown !== request.plan.timesGrown) return undefined;
  return objectChanges(plan.changes).find(({ object }) => fullName(object) === fullName(approved.object));
}

/** The manifest can't be planned again once a part of it is written, so only this call gets another dry run. */
async function previewAgain(
  { deps, clusters }: ExecutionContext,
  _request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal | undefined> {
  const live = await clusters.get(approved.object.cluster)?.readToWrite(approved.object);
  if (isRefusal(live)) return live;
  if (!live || approved.operation === "create" || textAt(live, "metadata", "uid") !== approved.object.uid)
    return undefined;

  const { after: _after, shown: _shown, role: _role, ...change } = approved;
  const context = { config: deps.config, clusters, isApproved: true, approved: [approved] };
  const previewed = await previewAll(context, [{ ...change, before: normalizeObject(live) }]);
  return isRefusal(previewed) ? previewed : objectChanges(previewed)[0];
}

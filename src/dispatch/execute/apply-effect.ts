// Applies and verifies a change in an outside system.
// The intent is recorded before the call. An unknown outcome is looked up, never guessed.

import { effectView } from "../../changes/effect.ts";
import { kindOfChange } from "../../changes/kinds/index.ts";
import { poll } from "../../core/async/poll.ts";
import type { GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Effect, EffectState, SendOutcome } from "../../core/ports/effects.ts";
import { isHttpCall, notReadBackNote } from "../../core/records/http-call.ts";
import type { EffectChange, Goal } from "../../core/records/plan.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { ChangeStep, EarlyOutcome, ExecutionContext, ExecutionDeps } from "../handling.ts";
import { leaseMs, type MaySend, writeDeadlineMs } from "./context.ts";
import { openEffect } from "./effects.ts";
import { checkNotStopped } from "./may-write.ts";
import { findStep, leaveUnsent, lostOrHalted, recordChangeStep } from "./step.ts";
import { transition } from "./transition.ts";

type StepDone = { readonly kind: "stepped"; readonly request: Request } | EarlyOutcome;
type EffectStep = ChangeStep<EffectChange> & { readonly maySend: MaySend };

const maxAttempts = 3;
/** A call in flight lasts at most its deadline in the bot, and as long again in the outside system. */
const settleMs = 2 * writeDeadlineMs;

/** Sends once per recorded intent. Resends only if the effect allows it, and only after reading the current state. */
export async function applyEffectChange(
  execution: ExecutionContext,
  request: Request,
  step: EffectStep,
): Promise<StepDone> {
  const effect = openEffect(execution.deps, request, step, execution);
  // The call may have been sent before the system or its plugin went away.
  if (isRefusal(effect) && step.known !== undefined)
    return unknownOutcome(step.change, effect.message.replace(/\.$/, ""));
  if (isRefusal(effect)) return handleRefusal(execution, request, step, effect.message);
  return sendUntilKnown(execution, request, { ...step, effect });
}

async function sendUntilKnown(
  execution: ExecutionContext,
  request: Request,
  step: EffectStep & { readonly effect: Effect },
): Promise<StepDone> {
  let reached = request;
  let isUnknown = step.known !== undefined;
  for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
    const checked = await inspectBeforeSend(execution, reached, { ...step, isUnknown });
    if (checked.kind !== "to-send") return checked;
    reached = checked.request;
    const sent = await send(execution, reached, { ...step, isUnknown });
    if (sent.kind !== "sent") return sent;
    reached = sent.request;
    if (sent.outcome.kind === "done") return recordWritten(execution, reached, step, sent.outcome);
    if (sent.outcome.kind === "refused") return handleRefusal(execution, reached, step, sent.outcome.refusal.message);
    const marked = await recordChangeStep(execution, reached, step, { state: "unknown", says: sent.outcome.says });
    if (isRefusal(marked)) return lostOrHalted(marked);
    reached = marked;
    isUnknown = true;
  }
  return unknownOutcome(step.change, `${maxAttempts} attempts had no clear outcome`);
}

type Inspection = { readonly kind: "to-send"; readonly request: Request } | StepDone;

/** Reads the current state: done, as approved and so ready to send, or changed in a way that nobody approved. */
async function inspectBeforeSend(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep & { readonly effect: Effect; readonly isUnknown: boolean },
): Promise<Inspection> {
  const { effect, isUnknown, holder } = task;
  if (isUnknown || (await effect.isMoving?.()) === true) {
    const alive = await transition(execution.deps, request.id, {
      kind: "heartbeat",
      ...holder,
      leaseMs: settleMs + leaseMs,
    });
    if (isRefusal(alive)) return lostOrHalted(alive);
    await execution.deps.clock.wait(settleMs);
  }

  const state = await effect.readState();
  return isUnknown ? judgeAfterCall(execution, request, task, state) : judgeBeforeCall(execution, request, task, state);
}

async function judgeBeforeCall(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep,
  state: EffectState | Refusal,
): Promise<Inspection> {
  if (isRefusal(state)) return handleRefusal(execution, request, task, state.message);
  if (typeof state === "object")
    return recordWritten(execution, request, task, { says: `It stays as it is: ${state.stays}.` });
  if (state === "stays") return recordWritten(execution, request, task, { says: "It stays as it is." });
  if (state === "undone") return { kind: "to-send", request };
  return handleRefusal(execution, request, task, formatUnexpected(task.change, state));
}

/** An earlier call may have taken effect, or may still. */
async function judgeAfterCall(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep & { readonly effect: Effect },
  state: EffectState | Refusal,
): Promise<Inspection> {
  const { change, effect } = task;
  if (isRefusal(state)) return unknownOutcome(change, state.message);
  if (state === "done" || state === "stays" || typeof state === "object")
    return recordFoundDone(execution, request, task);

  const step = findStep(request, task.index);
  if (effect.mayBePartial) return unknownOutcome(change, describeDoubt(state, step));
  if (state !== "undone") return handleRefusal(execution, request, task, formatUnexpected(change, state));

  const maySendAgain = kindOfChange(change).maySendAgain(change, request, execution.deps.clock.now());
  if (!maySendAgain && step?.state === "unknown") return unknownOutcome(change, step.says);
  if (effect.retry === "never") return unknownOutcome(change, "what was sent may still come");

  const refusal = await task.maySend(request);
  if (refusal !== null) return handleRefusal(execution, request, task, `Not sent again: ${refusal.message}`);
  return { kind: "to-send", request };
}

function formatUnexpected(change: EffectChange, state: EffectState): string {
  // A plugin's plan need not look at its target, so it may have been like this all along.
  if (state === "done" && change.plugin !== undefined) return "It is already as approved, so nothing was sent.";
  return `${changeName(change)} changed since it was looked at.`;
}

function describeDoubt(state: EffectState, step: StepRecord | undefined): string {
  const doubt = state === "undone" ? "what was sent may still come" : "it is neither as before nor as approved";
  return step?.state === "unknown" ? `${doubt} (${step.says.replace(/\.$/, "")})` : doubt;
}

type SendResult = { readonly kind: "sent"; readonly request: Request; readonly outcome: SendOutcome } | StepDone;

async function send(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep & { readonly effect: Effect; readonly isUnknown: boolean },
): Promise<SendResult> {
  const { change, effect, holder } = task;
  const { deps } = execution;
  const alive = await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs });
  if (isRefusal(alive)) return { kind: "lost", message: alive.message };
  const intended = await recordChangeStep(execution, request, task, {
    state: "intended",
    says: effectView(change).sends,
  });
  if (isRefusal(intended) && intended.code !== "already-so") return lostOrHalted(intended);
  const held = isRefusal(intended) ? alive : intended;
  const check = () => checkNotStopped(deps, held);
  const isLate = (): boolean => deps.clock.now() + writeDeadlineMs > (held.execution?.leaseUntil ?? 0);
  const blocker = await check();
  if (blocker !== null) return handleRefusal(execution, held, task, `Not sent: ${blocker.message}`);
  if (isLate()) return leaveUnsent(execution, held, { ...task, mayArrive: task.isUnknown });
  const checkAgain = async () =>
    (await check()) ??
    (isLate() ? refuse("expired", "The checks before it took too long.", "Request it again.") : null);
  return { kind: "sent", request: held, outcome: await effect.send(writeDeadlineMs, deps.clock.now(), checkAgain) };
}

async function recordWritten(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep,
  { says = "Done as approved.", createdId, learned }: Partial<Pick<StepRecord, "says" | "createdId" | "learned">>,
): Promise<StepDone> {
  const step = await recordChangeStep(execution, request, task, {
    state: "written",
    says,
    ...(createdId && { createdId }),
    ...(learned && { learned }),
  });
  return isRefusal(step) ? lostOrHalted(step) : { kind: "stepped", request: step };
}

async function recordFoundDone(execution: ExecutionDeps, request: Request, task: EffectStep): Promise<StepDone> {
  const step = await recordChangeStep(execution, request, task, {
    state: "found-done",
    says: "Already done when checked.",
  });
  return isRefusal(step) ? lostOrHalted(step) : { kind: "stepped", request: step };
}

async function handleRefusal(
  execution: ExecutionDeps,
  request: Request,
  task: EffectStep,
  text: string,
): Promise<StepDone> {
  const step = await recordChangeStep(execution, request, task, { state: "refused", says: text });
  if (isRefusal(step)) return lostOrHalted(step);
  return { kind: "stopped", outcome: "failed", message: `Stopped at ${changeName(task.change)}: ${text}` };
}

function unknownOutcome(change: EffectChange, why: string): EarlyOutcome {
  const message = `Outcome unknown for ${changeName(change)}: ${why}. Check it before you request it again.`;
  return { kind: "stopped", outcome: "unknown", message };
}

const changeName = (change: EffectChange): string => effectView(change).name;

function answeredOutcome(step: StepRecord | undefined): GoalOutcome {
  if (step?.state !== "written") return { kind: "aborted", message: "no answer was recorded" };
  return { kind: "reached", message: `${step.says} ${notReadBackNote}` };
}

/** A system may be slow to show a change that it has accepted. */
const intervalMs = 1_000;

export async function watchEffect(
  execution: ExecutionContext,
  request: Request,
  goal: Extract<Goal, { kind: "effect" }>,
  { signal, progress }: { readonly signal: AbortSignal; readonly progress: (step: Progress) => void },
): Promise<GoalOutcome> {
  const change = request.plan.changes[goal.change];
  if (change?.kind !== "effect") throw new Error(`change ${goal.change} of ${request.id} is in no outside system`);
  if (isHttpCall(change)) return answeredOutcome(findStep(request, goal.change));
  const { deps } = execution;
  const effect = openEffect(deps, request, { change, index: goal.change }, execution);
  if (isRefusal(effect)) return { kind: "aborted", message: effect.message };
  const { says: answer = "", createdId, learned } = findStep(request, goal.change) ?? {};
  if (effect.follow !== undefined)
    return effect.follow(signal, progress, { answer, createdId, learned, clock: deps.clock });
  const { reached } = effectView(change);
  let last = "nothing was asked";
  const outcome = await poll<GoalOutcome>({ clock: deps.clock, signal, intervalMs }, async () => {
    const state = await effect.readState();
    if (state === "done" || state === "stays" || (typeof state === "object" && "stays" in state))
      return { kind: "reached", message: `${reached}.` };
    last = isRefusal(state) ? state.message : `not yet so: ${reached}`;
    return null;
  });
  return outcome ?? { kind: "aborted", message: last };
}

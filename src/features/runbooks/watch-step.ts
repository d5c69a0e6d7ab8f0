// Waits for a runbook step's request, cancels it at the deadline, and turns its end into the step's result.

import { changedBeforeStartMessage } from "../../approvals/lifecycle/progress.ts";
import type { RequestId } from "../../core/ids.ts";
import { isHeldBetweenCalls } from "../../core/records/applied-progress.ts";
import { effectChanges, objectChanges } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { isOver } from "../../core/records/request.ts";
import { isErasedCommand } from "../../core/records/secret-input.ts";
import { findSql, isSqlRead } from "../../core/records/sql.ts";
import { isRefusal } from "../../core/refusal.ts";
import { isCommandOrSql } from "../../core/sql/command-or-sql.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { stopWatching } from "../../dispatch/api/execution.ts";
import { transition } from "../../dispatch/api/requests.ts";
import { readOutput } from "./output.ts";
import type { StepContext, StepEnd, StepMove } from "./step-context.ts";
import { isStepStopped, stepFailed } from "./step-context.ts";
import { setsReplicas } from "./unknown-size.ts";

/** After an outage a result may only need to be read back, and a cluster takes a moment to end a Job. */
const graceMs = 30_000;
const maxTries = 5;

export async function watchStepRequest(context: StepContext, id: RequestId): Promise<StepMove> {
  const request = await context.handling.deps.store.requests.get(id);
  return request === null ? stepFailed(`Its request ${id} is no longer stored.`) : watchRequest(context, request);
}

export async function watchRequest(context: StepContext, request: Request): Promise<StepMove> {
  const { run, step, now } = context;
  const { id } = request;
  if (isOver(request)) return finishStepRequest(context, request);
  const isWriting = request.state === "executing";
  if (isWriting && isStepStopped(context) && isMaintenance(request) && request.execution?.stop === undefined)
    return cancelStepRequest(context, id, "The run was stopped.");
  if (isStepStopped(context) && isHeldBetweenCalls(request))
    return cancelStepRequest(context, id, "The run was stopped.");
  // Any other write in progress ends by itself, and nothing more is sent for a step that was stopped or given up.
  if (isWriting && (isStepStopped(context) || now >= (run.turn.givenUpAt ?? Infinity)))
    return { kind: "wait", until: now + 1_000 };
  // An undo must not run at the same time as the Job or the command that it undoes.
  const isRunning = request.state === "verifying" && runsByItself(request);
  if (isStepStopped(context) && !isRunning) return cancelStepRequest(context, id, "The run was stopped.");
  // A schedule starts nothing outside its hours.
  const startBy = step.role === "step" && request.execution === null ? (run.backAt ?? Infinity) : Infinity;
  if (now >= startBy) return cancelStepRequest(context, id, "It had not started when it was time to go back.");
  // While the request waits for votes, its own deadline applies.
  const until = (request.quorumAt ?? Infinity) + step.timeoutMs;
  if (now < until) return { kind: "wait", until: Math.min(until, startBy) };
  const { givenUpAt = now + graceMs } = run.turn;
  if (now < givenUpAt) return { kind: "wait", until: givenUpAt, turn: { givenUpAt } };
  return cancelStepRequest(context, id, `It did not end within ${formatDuration(step.timeoutMs)}.`);
}

/** It may take hours, and a failure rolls nothing back. */
const isMaintenance = ({ plan }: Request): boolean => findSql(plan.changes)?.maintenance !== undefined;

const runsByItself = ({ plan }: Request): boolean =>
  plan.goals.some(({ kind }) => kind === "complete") || plan.changes.some(isPodCommand);

async function cancelStepRequest({ handling }: StepContext, id: RequestId, message: string): Promise<StepMove> {
  if (!isRefusal(await transition(handling.deps, id, { kind: "called-off", message })))
    stopWatching(handling.watchers, id);
  return { kind: "again" };
}

async function finishStepRequest(context: StepContext, request: Request): Promise<StepMove> {
  const { id, plan, state, execution } = request;
  const writes = (execution?.steps ?? []).filter(
    (write) => isMaintenance(request) || !["refused", "not-started", "proposed"].includes(write.state),
  );
  if (writes.length === 0 && isWorthAnotherTry(context, request))
    return { kind: "wait", until: context.now, turn: { request: undefined } };
  const undo =
    plan.undo.kind === "command" && !isErasedCommand(plan, plan.undo.invocation) ? plan.undo.invocation : null;
  const uids = objectChanges(plan.changes).map(({ object }) => object.uid);
  const replicaFields = setsReplicas(plan) ? { replicas: Number(request.invocation.args.replicas) } : {};
  const output = writes.length === 0 ? null : await readOutput(context, plan);
  const hasSavedOutput =
    effectChanges(plan.changes).length > 0 && (await context.handling.deps.store.outputs.get(id)) !== null;
  const resultLine = [...(output?.text ?? "").matchAll(/^result: *(.{1,300})/gm)].at(-1)?.[1];
  // The steps of a command or of SQL say only that it was started.
  const answered = plan.changes.some(isCommandOrSql) ? [request] : writes;
  const answers = effectChanges(plan.changes).length > 0 ? answered.map(({ says }) => says) : [];
  const hasRun = state === "done" && request.alreadyDone === undefined;
  const end = hasRun ? [...(resultLine === undefined ? [plan.title] : []), ...answers] : [request.says];
  const message = [...end, ...(resultLine === undefined ? [] : [resultLine])]
    .map((sentence) => sentence.replace(/[^.!?]$/u, "$&."))
    .join(" ");
  const result: StepEnd = {
    outcome: state === "done" ? "done" : "failed",
    says: message,
    request: id,
    ...(writes.length === 0 || isSqlRead(plan.changes) ? {} : { changed: { undo, uids, ...replicaFields } }),
    ...(writes.length > 0 && (state === "unconfirmed" || state === "unknown") && runsByItself(request)
      ? { mayGoOn: true }
      : {}),
    ...(output === null ? {} : { output }),
    ...(hasSavedOutput ? { hasSavedOutput } : {}),
  };
  return { kind: "end", result };
}

/** Decides whether to retry a request that wrote nothing. It is never retried if a person refused it. */
function isWorthAnotherTry({ run, step }: StepContext, { state, says, requirement }: Request): boolean {
  if (state === "done" || run.turn.tries >= maxTries) return false;
  // An undo is requested again if its card expired, or its requester has left meanwhile.
  if (requirement !== null) return run.takeover !== undefined && state !== "denied" && state !== "cancelled";
  return step.role === "finally" || state === "expired" || says === changedBeforeStartMessage;
}

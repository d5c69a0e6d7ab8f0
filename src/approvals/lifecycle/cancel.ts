// Lifecycle steps that cancel a request, for a person or for the run that it belongs to.

import { kindOfPlan } from "../../changes/kinds/index.ts";
import type { Cancellation } from "../../changes/kinds/kind.ts";
import { isHuman, type Person } from "../../core/person.ts";
import {
  findUnansweredCall,
  isBetweenWrites,
  isHeld,
  isHeldBetweenCalls,
} from "../../core/records/applied-progress.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { mayDeny } from "../quorum/counting-votes.ts";
import { closePullRequest, endCalledOff, endWatch, leaveRunning, withdraw } from "./cancel-ends.ts";
import { cancelLongWork, stopLongWork } from "./cancel-long-work.ts";
import { cancelWrite } from "./cancel-write.ts";
import type { Applied, EventOfKind, LifecycleContext } from "./events.ts";
import { callOffHeld, cancelHeld, refuseForNow } from "./hold.ts";
import { requestDetailsHint } from "./messages.ts";

/** Before the start, cancels the request. From then on, its kind of change says what cancelling does. */
export function cancel(
  request: Request,
  { by, reason }: EventOfKind<"cancel">,
  { now }: LifecycleContext,
): Applied | Refusal {
  const refusal = checkMayCancel(request, by);
  if (refusal !== null) return refusal;

  const event = { by, reason, now };
  if (isHeld(request)) return checkNoStepOfRun(request) ?? cancelHeld(request, event);

  const cancellation = cancellationOf(request);
  switch (cancellation.does) {
    case "stop":
      return cancelLongWork(request, cancellation.message, event);
    case "roll-back":
      return cancelWrite(request, cancellation.message, event);
    case "leave-running": {
      const why = `${by.name} ended the wait for its result.`;
      return checkMayEnd(request) ?? leaveRunning(request, cancellation, { why, by, now });
    }
    case "close-pull-request":
      return checkMayEnd(request) ?? closePullRequest(request, event);
    case "end-watch":
      return checkMayEnd(request) ?? endWatch(request, event);
    case "withdraw":
      return checkMayEnd(request) ?? withdraw(request, event);
  }
}

/** Cancels a step on behalf of its runbook run. A write in progress finishes first, unless it may take hours. */
export function onCalledOff(
  request: Request,
  event: EventOfKind<"called-off">,
  { now }: LifecycleContext,
): Applied | Refusal {
  if (isHeldBetweenCalls(request)) return callOffHeld(request, event, now);

  const cancellation = cancellationOf(request);
  if (request.state === "executing" && cancellation.does === "stop") {
    const { message: stop } = event;
    return stopLongWork(request, { stop, message: cancellation.message }, { details: { reason: stop } });
  }
  if (isWriting(request))
    return refuse("execution-started", `${request.id} is already running.`, requestDetailsHint(request));
  if (cancellation.does === "leave-running")
    return leaveRunning(request, cancellation, { why: "Its run no longer waits for its result.", now });
  return endCalledOff(request, event, { state: cancellation.does === "withdraw" ? "cancelled" : "unconfirmed", now });
}

function cancellationOf(request: Request): Cancellation {
  const hasStarted = request.state === "executing" || request.state === "verifying";
  return hasStarted ? kindOfPlan(request.plan).onCancel(request) : { does: "withdraw" };
}

const isWriting = (request: Request): boolean => request.state === "executing" && !isBetweenWrites(request);

function checkMayCancel(request: Request, by: Person): Refusal | null {
  const requirement = request.undoes?.met ?? request.requirement;
  const isApprover = requirement !== null && mayDeny(requirement, by.groups);
  if (isHuman(by, request.requester.human) || isApprover) return null;
  return refuse(
    "not-yours",
    `You can't cancel ${request.id}: only ${request.requester.name} (who requested it) or its approvers can.`,
    `Ask ${request.requester.name} to type \`/ops cancel ${request.id}\``,
  );
}

function checkMayEnd(request: Request): Refusal | null {
  if (isWriting(request) && findUnansweredCall(request) !== undefined)
    return checkNoStepOfRun(request) ?? refuseForNow(request, "the bot is finding out what became of a call");
  if (isWriting(request))
    return refuse(
      "execution-started",
      `${request.id} can't be cancelled any more: its changes are being written.`,
      "When it is done, press “Plan the undo” on its card.",
    );
  return checkNoStepOfRun(request);
}

/** Its run would treat the end as a failure, and undo while a Job is still running. */
function checkNoStepOfRun(request: Request): Refusal | null {
  if (request.under?.run !== undefined && request.execution !== null)
    return refuse(
      "execution-started",
      `${request.id} is a step of run ${request.under.run}.`,
      `To stop that: \`/ops stop run ${request.under.run}\``,
    );
  return null;
}

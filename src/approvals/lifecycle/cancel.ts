// Lifecycle steps that cancel a request, for a person or for the run that it belongs to.

import { isHuman, type Person } from "../../core/person.ts";
import { formatAgentSuffix } from "../../core/records/agent-names.ts";
import { isBetweenWrites, withWrittenObjects } from "../../core/records/applied-progress.ts";
import { findPodCommand, isPodCommand, jobIsBeingDeleted, mayStillRun } from "../../core/records/pod-command.ts";
import { awaitsMerge, isUnmerged, type Request } from "../../core/records/request.ts";
import { isSqlRead } from "../../core/records/sql.ts";
import type { EndFacts } from "../../core/records/types/end-facts.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { findLongWork } from "../../core/sql/long-work.ts";
import { findSqlWrite } from "../../core/sql/write.ts";
import { mayDeny } from "../quorum/counting-votes.ts";
import { auditEffect } from "./audit-events.ts";
import { cancelLongWork, stopLongWork } from "./cancel-long-work.ts";
import { cancelWrite } from "./cancel-write.ts";
import type { Applied, EventOfKind, LifecycleContext } from "./events.ts";
import { requestDetailsHint } from "./messages.ts";

/** Whether the cluster may have changed. A merge that was already sent may still succeed. */
const mayHaveChanged = (request: Request): boolean =>
  (request.state === "verifying" || isBetweenWrites(request)) &&
  !isSqlRead(request.plan.changes) &&
  (!isUnmerged(request) || typeof request.execution?.commit?.sentAt === "number");

const runsCommand = ({ state, plan }: Request): boolean => state === "verifying" && plan.changes.some(isPodCommand);

/** Kubernetes has no call that ends a command in a pod. A Job is deleted once its request has ended. */
function leaveRunning(request: Request, why: string, { now, by }: { now: number; by?: Person }): Applied {
  const stopsJob = findPodCommand(request.plan.changes)?.mode === "job";
  const rest = stopsJob ? jobIsBeingDeleted : mayStillRun;
  const next: Request = { ...request, state: "unknown", endedAt: now, says: `${why} ${rest}`, endFacts: { stopsJob } };
  const details = { state: next.state, says: next.says };
  const ended = auditEffect("execution.ended", next, { ...(by && { by }), outcome: "failed", details });
  return { request: next, effects: [ended, { kind: "free-locks" }, { kind: "card" }] };
}

/** Before the start or the merge, cancels the request. While its result is being watched, ends the watch. */
export function cancel(
  request: Request,
  { by, reason }: EventOfKind<"cancel">,
  { now }: LifecycleContext,
): Applied | Refusal {
  const requirement = request.undoes?.met ?? request.requirement;
  const isApprover = requirement !== null && mayDeny(requirement, by.groups);
  if (!isHuman(by, request.requester.human) && !isApprover)
    return refuse(
      "not-yours",
      `You can't cancel ${request.id}: only ${request.requester.name} (who requested it) or its approvers can.`,
      `Ask ${request.requester.name} to type \`/ops cancel ${request.id}\``,
    );
  const write = request.execution === null ? null : findSqlWrite(request.plan.changes);
  if (write !== null && findLongWork(write) !== null) return cancelLongWork(request, { by, reason });
  if (write !== null) return cancelWrite(request, write, { by, reason, now });
  if (request.state === "executing" && !isBetweenWrites(request))
    return refuse(
      "execution-started",
      `${request.id} can't be cancelled any more: its changes are being written.`,
      "When it is done, press “Plan the undo” on its card.",
    );
  // Its run would treat that as a failure, and undo while a Job is still running.
  if (request.under?.run !== undefined && request.execution !== null)
    return refuse(
      "execution-started",
      `${request.id} is a step of run ${request.under.run}.`,
      `To stop that: \`/ops stop run ${request.under.run}\``,
    );
  const details = { reason };
  if (runsCommand(request)) return leaveRunning(request, `${by.name} ended the wait for its result.`, { now, by });
  if (mayHaveChanged(request)) {
    const closesPull = awaitsMerge(request) && request.plan.end !== undefined;
    const endFacts: EndFacts = { watchEndedBy: closesPull ? "closed-pull-request" : "cancel" };
    const message = closesPull
      ? `${by.name} closed the pull request. The app stays suspended until Git is fixed.`
      : withWrittenObjects(request, `watching ended by ${by.name}`);
    const next: Request = { ...request, state: "superseded", endedAt: now, says: message, endFacts };
    return {
      request: next,
      effects: [
        auditEffect("execution.ended", next, { by, details: { ...details, state: "superseded" } }),
        { kind: "free-locks" },
        { kind: "card" },
      ],
    };
  }
  const { proposed } = request;
  const next: Request = {
    ...request,
    ...(proposed !== undefined && by.agent === undefined && { proposed: { ...proposed, isTurnedDown: true } }),
    state: "cancelled",
    endedAt: now,
    startBy: null,
    says: `cancelled by ${by.name}${formatAgentSuffix(by)}${reason === null ? "" : `: ${reason}`}`,
    endFacts: {
      namesState: true,
      isWithdrawn: by.account.userId === request.requester.userId && by.agent === undefined,
    },
  };
  return {
    request: next,
    effects: [auditEffect("request.cancelled", next, { by, details }), { kind: "free-locks" }, { kind: "card" }],
  };
}

/** Cancels a step on behalf of its runbook run. A write in progress finishes first, unless it may take hours. */
export function onCalledOff(
  request: Request,
  { message, saysCancelled }: EventOfKind<"called-off">,
  { now }: LifecycleContext,
): Applied | Refusal {
  if (request.state === "executing" && findLongWork(findSqlWrite(request.plan.changes) ?? {}) !== null)
    return stopLongWork(request, message, { details: { reason: message } });
  if (request.state === "executing" && !isBetweenWrites(request))
    return refuse("execution-started", `${request.id} is already running.`, requestDetailsHint(request));
  if (runsCommand(request)) return leaveRunning(request, "Its run no longer waits for its result.", { now });
  const state = mayHaveChanged(request) ? "unconfirmed" : "cancelled";
  const endFacts: EndFacts = { namesState: state === "cancelled" && saysCancelled === true };
  const next: Request = {
    ...request,
    state,
    endedAt: now,
    startBy: null,
    says: withWrittenObjects(request, message),
    endFacts,
  };
  const event =
    state === "cancelled"
      ? auditEffect("request.cancelled", next, { details: { reason: message } })
      : auditEffect("execution.ended", next, { outcome: "failed", details: { state, says: message } });
  return { request: next, effects: [event, { kind: "free-locks" }, { kind: "card" }] };
}

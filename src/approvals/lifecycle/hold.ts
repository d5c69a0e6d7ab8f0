// Lifecycle steps of a running request that waits for a fault to pass: it is held, or cancelled meanwhile.

import { fullName } from "../../core/kube/kube.ts";
import { formatAgentSuffix } from "../../core/records/agent-names.ts";
import { hasLanded, isHeldBetweenCalls, withWrittenObjects } from "../../core/records/applied-progress.ts";
import { objectChanges } from "../../core/records/plan.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { auditEffect } from "./audit-events.ts";
import { type Cancel, endCalledOff, withdraw } from "./cancel-ends.ts";
import type { Applied, EventOfKind, LifecycleContext } from "./events.ts";
import { checkLease } from "./execution.ts";
import { recoverJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";
import { formatWaiting, heldByHalt } from "./running-status.ts";

/** The request keeps its locks and its votes. No process needs to live for it to go on. */
export function onHeld(request: Request, event: EventOfKind<"held">): Applied | Refusal {
  const held = checkLease(request, event, null);
  if (held.kind === "refusal") return held;

  const { why, until, fence } = event;
  const hold = { why, until, tries: (held.execution.hold?.tries ?? 0) + 1 };
  const next: Request = {
    ...request,
    execution: { ...held.execution, hold, leaseUntil: until },
    says: formatWaiting(request, why, event.expiresAt),
  };
  return { request: next, effects: [recoverJob(next, fence, until), { kind: "card" }] };
}

/** Only its card changes. */
export function onHeldByHalt(request: Request, { halted }: LifecycleContext): Applied | Refusal {
  if (!halted || !isHeldBetweenCalls(request) || request.says === heldByHalt)
    return refuse("already-so", `The card of ${request.id} is up to date.`, requestDetailsHint(request));
  return { request: { ...request, says: heldByHalt }, effects: [{ kind: "card" }] };
}

/** An ended request stores no intent, so nothing is sent after this. */
export function cancelHeld(request: Request, cancel: Cancel): Applied | Refusal {
  if (!isHeldBetweenCalls(request)) return refuseForNow(request, "the bot is sending its next change");
  if (!mayHaveWritten(request)) return withdraw(request, cancel);

  const { by, reason } = cancel;
  const stopped = `Stopped by ${by.name}${formatAgentSuffix(by)}${reason === null ? "" : ` (${reason})`}.`;
  return endPartway(request, stopped, cancel);
}

export function refuseForNow({ id }: Request, why: string): Refusal {
  const message = `${id} can't be cancelled now: ${why}.`;
  return { ...refuse("execution-started", message, "Try again in a few seconds."), isRetryable: true };
}

/** For a request that `isHeldBetweenCalls`, on behalf of its run. */
export function callOffHeld(request: Request, event: EventOfKind<"called-off">, now: number): Applied {
  if (!mayHaveWritten(request)) return endCalledOff(request, event, { state: "cancelled", now });
  return endPartway(request, event.message, { reason: event.message, now });
}

const mayHaveWritten = ({ execution }: Request): boolean =>
  (execution?.steps ?? []).some((step) => hasLanded(step) || step.state === "unknown");

function endPartway(request: Request, why: string, { by, reason, now }: Omit<Cancel, "by"> & Partial<Cancel>): Applied {
  const steps = request.execution?.steps ?? [];
  const unknown = steps.find(({ state }) => state === "unknown");
  const doubt = unknown && ` ${formatDoubt(request, unknown)}`;
  const says = withWrittenObjects(request, `${why}${doubt ?? ""}`);
  const state = unknown === undefined ? "failed" : "unknown";

  const next: Request = { ...request, state, endedAt: now, says };
  const details = { state, written: steps.filter(hasLanded).length, says, reason };
  const ended = auditEffect("execution.ended", next, { ...(by && { by }), outcome: "failed", details });
  return { request: next, effects: [ended, { kind: "free-locks" }, { kind: "card" }] };
}

/** The command would name an object that the requester may not read. */
function formatDoubt({ plan }: Request, { index, object }: StepRecord): string {
  const [change] = objectChanges(plan.changes.slice(index, index + 1));
  const isNamed = change !== undefined && change.isHidden !== true;
  const check = isNamed ? `Check first: \`/ops describe ${fullName(change.object)}\`.` : "Check it first.";
  return `Outcome unknown for ${object}: its call may have arrived. ${check}`;
}

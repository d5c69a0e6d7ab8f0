// Lifecycle steps of a running request that waits for a fault to pass: it is held, or cancelled meanwhile.

import { formatAgentSuffix } from "../../core/records/agent-names.ts";
import { hasLanded, withWrittenObjects } from "../../core/records/applied-progress.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { auditEffect } from "./audit-events.ts";
import { type Cancel, withdraw } from "./cancel-ends.ts";
import type { Applied, EventOfKind } from "./events.ts";
import { checkLease } from "./execution.ts";
import { recoverJob } from "./jobs.ts";
import { requestDetailsHint } from "./messages.ts";

/** The request keeps its locks and its votes. No process needs to live for it to go on. */
export function onHeld(request: Request, event: EventOfKind<"held">): Applied | Refusal {
  const held = checkLease(request, event, null);
  if (held.kind === "refusal") return held;

  const { why, until, fence } = event;
  const hold = { why, until, tries: (held.execution.hold?.tries ?? 0) + 1 };
  const next: Request = {
    ...request,
    execution: { ...held.execution, hold, leaseUntil: until },
    says: `waiting to try again, while the approval is valid: ${why}`,
  };
  return { request: next, effects: [recoverJob(next, fence, until), { kind: "card" }] };
}

/** An ended request stores no intent, so nothing is sent after this. */
export function cancelHeld(request: Request, cancel: Cancel): Applied | Refusal {
  const steps = request.execution?.steps ?? [];
  if (steps.some(({ state }) => state === "intended")) {
    const message = `${request.id} is being tried again right now. Cancel it again in a few seconds.`;
    return { ...refuse("execution-started", message, requestDetailsHint(request)), isRetryable: true };
  }

  const unknown = steps.find(({ state }) => state === "unknown");
  const written = steps.filter(hasLanded).length;
  if (unknown === undefined && written === 0) return withdraw(request, cancel);

  const { by, reason, now } = cancel;
  const stopped = `Stopped by ${by.name}${formatAgentSuffix(by)}${reason === null ? "" : ` (${reason})`}.`;
  const doubt = unknown && ` Outcome unknown for ${unknown.object}: its call may have arrived. Check it first.`;
  const says = withWrittenObjects(request, `${stopped}${doubt ?? ""}`);
  const state = unknown === undefined ? "failed" : "unknown";

  const next: Request = { ...request, state, endedAt: now, says };
  const details = { state, written, says, reason };
  const ended = auditEffect("execution.ended", next, { by, outcome: "failed", details });
  return { request: next, effects: [ended, { kind: "free-locks" }, { kind: "card" }] };
}

// Cancels maintenance or a write in batches. No further batch can be stored, and so none is committed.
// The request stays open, since only its runner can find out what was done.

import { formatAgentSuffix } from "../../core/records/agent-names.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, EventOfKind } from "./events.ts";
import { requestDetailsHint } from "./messages.ts";

export function cancelLongWork(
  request: Request,
  message: string,
  { by, reason }: Omit<EventOfKind<"cancel">, "kind">,
): Applied | Refusal {
  const stop = `It was cancelled by ${by.name}${formatAgentSuffix(by)}${reason === null ? "" : ` (${reason})`}.`;
  return stopLongWork(request, { stop, message }, { by, details: { reason } });
}

export function stopLongWork(
  request: Request,
  { stop, message }: { readonly stop: string; readonly message: string },
  audit: Parameters<typeof auditEffect>[2],
): Applied | Refusal {
  const { id, state, execution } = request;
  if (state !== "executing" || execution === null || execution.stop !== undefined)
    return refuse("already-so", `${id} is already ending.`, requestDetailsHint(request));
  const next = { ...request, execution: { ...execution, stop }, says: message };
  return { request: next, effects: [auditEffect("execution.stopping", next, audit), { kind: "card" }] };
}

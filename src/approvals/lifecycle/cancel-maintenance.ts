// Asks the executor to stop maintenance. Nothing rolls it back, so the request ends only once the catalog has been read.

import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { canStopMaintenance } from "../../core/sql/write.ts";
import { auditEffect } from "./audit-events.ts";
import type { Applied, EventOfKind } from "./events.ts";
import { requestDetailsHint } from "./messages.ts";

export function cancelMaintenance(
  request: Request,
  { by, reason }: Pick<EventOfKind<"cancel">, "by" | "reason">,
): Applied | Refusal {
  const { id, execution } = request;
  if (execution === null || !canStopMaintenance(request))
    return refuse("execution-started", `${id} is already being stopped, or has ended.`, requestDetailsHint(request));
  const who = `${by.name}${reason === null ? "" : ` (${reason})`}`;
  const says = `being stopped by ${who}. Its card will say what was done.`;
  const next: Request = { ...request, says, execution: { ...execution, stop: `Stopped by ${who}.` } };
  return {
    request: next,
    effects: [auditEffect("request.cancelled", next, { by, details: { reason, says } }), { kind: "card" }],
  };
}

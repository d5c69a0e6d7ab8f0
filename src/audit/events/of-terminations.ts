// Audit events of an Argo CD sync that the bot stops because its request has ended.
import type { EventKind } from "./event-kind.ts";
import { requestEvent, text } from "./event-kind.ts";

const terminationEvent = (code: `termination.${"intended" | "ended" | "delayed"}`, message: string) =>
  ({
    details: { object: text("The full name of the application."), says: text("What happened, and why.") },
    required: ["object", "says"],
    failure: "request.refused",
    success: requestEvent({ code, details: { object: "production:argocd/application/website", says: message } }),
  }) as const;

export const terminationEvents = {
  "termination.intended": terminationEvent(
    "termination.intended",
    "The request has ended, so the bot withdraws its sync.",
  ),
  "termination.delayed": terminationEvent("termination.delayed", "Cluster production does not answer."),
  "termination.ended": terminationEvent("termination.ended", "The sync is stopped, and will not run later."),
} as const satisfies Record<string, EventKind>;

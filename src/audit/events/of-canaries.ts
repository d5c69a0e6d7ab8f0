// Audit events of a running canary. Its first step is recorded as its request's write, its rollback as an undo.
import { type EventKind, requestEvent, text } from "./event-kind.ts";

const canaryEvent = (code: `canary.${"step" | "stopped" | "passed"}`, message: string) =>
  ({
    details: { object: text("The full name of the route."), says: text("What happened, and why.") },
    required: ["object", "says"],
    failure: "request.refused",
    success: requestEvent({ code, details: { object: "production:shop/httproute/web", says: message } }),
  }) as const;

export const canaryEvents = {
  "canary.step": canaryEvent(
    "canary.step",
    "0.2% of 900 requests to web-v2 failed. The limit is 1%. web-v2 gets 50% next.",
  ),
  "canary.stopped": canaryEvent("canary.stopped", "ana stopped it."),
  "canary.passed": canaryEvent("canary.passed", "Every step passed. The weights stay at web-v1 0, web-v2 100."),
} as const satisfies Record<string, EventKind>;

// Audit events of the undo that ends a temporary change, such as the fault of a drill.
import type { EventKind } from "./event-kind.ts";
import { booleanDetail, requestEvent, text } from "./event-kind.ts";

const undoEvent = (code: `undo.${"intended" | "ended" | "delayed"}`, message: string) =>
  ({
    details: {
      object: text("The full name of the changed object."),
      says: text("What happened, and why."),
      isDrill: booleanDetail("The change is the fault of a drill."),
    },
    required: ["object", "says", "isDrill"],
    failure: "request.refused",
    success: requestEvent({
      code,
      details: { object: "staging:shop/deployment/search", says: message, isDrill: true },
    }),
  }) as const;

export const undoEvents = {
  "undo.intended": undoEvent("undo.intended", "The time is over. The bot sets spec.replicas back to 3."),
  "undo.delayed": undoEvent("undo.delayed", "Cluster staging does not answer."),
  "undo.ended": undoEvent("undo.ended", "Undone and verified: spec.replicas is back at 3."),
} as const satisfies Record<string, EventKind>;

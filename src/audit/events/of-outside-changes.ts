// The audit event for a change that a watch saw, and that neither the bot nor the object's owner made.
import { botEvent, type EventKind, oneOf, text, texts } from "./event-kind.ts";

const details = {
  object: "production:shop/deployment/checkout",
  what: "changed",
  fields: ["spec.replicas"],
  managers: ["kubectl"],
  says: "Outside change: kubectl changed Deployment checkout in shop on production (spec.replicas).",
};

export const outsideChangeEvents = {
  "change.outside": {
    details: {
      object: text("The object's full name."),
      what: oneOf(["created", "changed", "deleted"], "What happened to it last."),
      fields: texts("The first paths that changed, never their values."),
      managers: texts("The field managers, as the clients named themselves. Empty where Kubernetes records none."),
      says: text("The change in one sentence."),
    },
    required: ["object", "what", "fields", "managers", "says"],
    success: botEvent({ code: "change.outside", details }),
    failure: botEvent({ code: "change.outside", outcome: "failed", details }),
  },
} as const satisfies Record<string, EventKind>;

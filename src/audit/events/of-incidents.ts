// Audit events of incidents. Each is an entry of the incident's timeline.
import type { EventKind } from "./event-kind.ts";
import { booleanDetail, personEvent, text } from "./event-kind.ts";

const shape = {
  details: {
    incident: text("The incident's id."),
    kind: text("The kind of timeline entry."),
    says: text("What happened; of a note or an update, its text."),
    isPrivate: booleanDetail("Only the incident's members are shown this in Slack."),
    isDrill: booleanDetail("The incident is a drill."),
  },
  required: ["incident", "kind", "says"],
  failure: "request.refused",
} as const;

const sample = (kind: string, message: string) => ({ incident: "inc-12", kind, says: message });

export const incidentEvents = {
  "incident.declared": {
    ...shape,
    success: personEvent({
      code: "incident.declared",
      details: sample("declared", "Ana declared “checkout is failing” as P2."),
    }),
  },
  "incident.changed": {
    ...shape,
    success: personEvent({ code: "incident.changed", details: sample("role", "Ana took the role lead.") }),
  },
  "incident.noted": {
    ...shape,
    success: personEvent({ code: "incident.noted", details: sample("note", "the cache was flushed at 13:55") }),
  },
} as const satisfies Record<string, EventKind>;

// Audit events for starting, ending and muting a watch.
import { botEvent, count, type EventKind, oneOf, personEvent, sampleTime, text, texts } from "./event-kind.ts";

const details = {
  watch: text("The watch's id."),
  source: oneOf(["command", "configuration", "annotation"], "What made it."),
  scope: text("What it covers."),
  topics: texts("What it posts. Empty for a watch that tells one person when something is healthy."),
};
const required = ["watch", "source", "scope", "topics"];
const sample = {
  watch: "w-4f0a7c21d9e3",
  source: "command",
  scope: "production:shop",
  topics: ["problems", "releases"],
};

export const subscriptionEvents = {
  "watch.started": {
    details,
    required,
    success: personEvent({ code: "watch.started", details: sample }),
    failure: "request.refused",
  },
  "watch.ended": {
    details: { ...details, says: text("Why it ended.") },
    required: [...required, "says"],
    success: botEvent({ code: "watch.ended", details: { ...sample, says: "Its channel was archived." } }),
    failure: "request.refused",
  },
  "watch.muted": {
    details: {
      notice: text("The message's id."),
      topic: text("Its topic."),
      until: count("When the mute ends, in ms. Absent where somebody ended it."),
    },
    required: ["notice", "topic"],
    success: personEvent({
      code: "watch.muted",
      details: { notice: "n-4f0a7c21d9e3", topic: "problems", until: sampleTime },
    }),
    failure: "request.refused",
  },
} as const satisfies Record<string, EventKind>;

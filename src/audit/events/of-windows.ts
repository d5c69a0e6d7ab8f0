// The audit event that ends an upgrade window. Its start is the `setting.changed` of its freeze.
import { type EventKind, requestEvent, text, texts } from "./event-kind.ts";

const sample = { freeze: "up-4a7c21", moved: ["dev: control plane: v1.33.4 → v1.34.1"] };

export const windowEvents = {
  "window.ended": {
    details: {
      freeze: text("The window's name."),
      moved: texts("The first 100 versions that moved."),
      says: text("The report's first line. The outcome is failed where the report is incomplete."),
    },
    required: ["freeze", "moved", "says"],
    success: requestEvent({
      code: "window.ended",
      details: { ...sample, says: "Upgrade window up-4a7c21 for dev ended." },
    }),
    failure: requestEvent({
      code: "window.ended",
      outcome: "failed",
      details: { ...sample, says: "Versions that moved: at least 1." },
    }),
  },
} as const satisfies Record<string, EventKind>;

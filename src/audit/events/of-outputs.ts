// Audit events of a request's output. They hold its size and digest, never its text.
import type { EventKind } from "./event-kind.ts";
import { count, requestEvent, text } from "./event-kind.ts";

const outputEvent = (code: `output.${"saved" | "shown"}`) =>
  ({
    details: {
      stdoutBytes: count("The size of all of standard output."),
      stdoutSha256: text("Its SHA-256 before redaction, in hexadecimal."),
      stderrBytes: count("The size of all of standard error."),
      stderrSha256: text("Its SHA-256 before redaction, in hexadecimal."),
    },
    required: ["stdoutBytes", "stdoutSha256", "stderrBytes", "stderrSha256"],
    failure: "request.refused",
    success: requestEvent({
      code,
      details: {
        stdoutBytes: 3,
        stdoutSha256: "dc51b8c96c2d745df3bd5590d990230a482fd247123599548e0632fdbf97fc22",
        stderrBytes: 0,
        stderrSha256: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      },
    }),
  }) as const;

export const outputEvents = {
  "output.saved": outputEvent("output.saved"),
  "output.shown": outputEvent("output.shown"),
} as const satisfies Record<string, EventKind>;

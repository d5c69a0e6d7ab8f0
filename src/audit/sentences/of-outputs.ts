// Sentences for the audit events of a request's output.

import type { SentenceTemplate } from "./template.ts";

export const outputSentences = {
  "output.saved": {
    did: ({ details }) => [
      `the output was saved for the requester: ${Number(details.stdoutBytes) + Number(details.stderrBytes)} bytes`,
    ],
    not: "the output was not saved",
  },
  "output.shown": { did: () => ["the output was shown to the requester"], not: "the output was not shown" },
} as const satisfies Record<string, SentenceTemplate>;

// Sentences for the audit events of a running canary.

import { recordedMessage } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const template = (status: string): SentenceTemplate => ({
  did: ({ details }) => [`the canary ${status}: ${recordedMessage(details)}`],
  not: "a canary did not move",
});

export const canarySentences = {
  "canary.step": template("moves on"),
  "canary.stopped": template("ends early"),
  "canary.passed": template("is over"),
} as const;

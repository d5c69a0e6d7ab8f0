// Sentences for the audit events of an Argo CD sync that the bot stops.

import { recordedMessage } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const template = (status: string): SentenceTemplate => ({
  did: ({ details }) => [`the termination of the sync ${status}: ${recordedMessage(details)}`],
  not: "a sync is not stopped yet",
});

export const terminationSentences = {
  "termination.intended": template("begins"),
  "termination.delayed": template("is delayed"),
  "termination.ended": template("is over"),
} as const;

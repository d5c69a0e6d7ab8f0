// Sentences for the audit events of an Argo CD sync or a command's Job that the bot stops.

import { recordedMessage } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const template = (status: string): SentenceTemplate => ({
  did: ({ details }) => {
    const what = /\/job(\.batch)?\/[^/]+$/.test(String(details.object))
      ? "deletion of the Job"
      : "termination of the sync";
    return [`the ${what} ${status}: ${recordedMessage(details)}`];
  },
  not: "a sync or a Job is not stopped yet",
});

export const terminationSentences = {
  "termination.intended": template("begins"),
  "termination.delayed": template("is delayed"),
  "termination.ended": template("is over"),
} as const;

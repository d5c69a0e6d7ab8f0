// Sentences for the audit events of undoing a temporary change, or one that made things worse.

import { recordedMessage } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const template = (status: string): SentenceTemplate => ({
  did: ({ details }) => [
    `the undo${details.isDrill === true ? " of the drill" : ""} ${status}: ${recordedMessage(details)}`,
  ],
  not: "the change is not undone",
});

export const undoSentences = {
  "undo.intended": template("begins"),
  "undo.delayed": template("is delayed"),
  "undo.ended": template("is over"),
} as const;

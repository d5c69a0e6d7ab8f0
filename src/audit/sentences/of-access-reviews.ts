// Sentences for the audit events of access reviews.
// They name items by id, because only reviewers and auditors may see who has which access.

import { textAt } from "../../core/json/json.ts";
import { quoted, recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

export const accessReviewSentences = {
  "campaign.started": { did: ({ details }) => [recordedMessage(details)], not: "not all access could be read" },
  "campaign.decided": {
    did: (record, names) =>
      say`${names.actor(record)} chose to ${textAt(record.details, "choice")} ${textAt(record.details, "item")}${quoted(record.details.reason)}`,
    not: "an answer in an access review was refused",
  },
  "campaign.item": {
    did: ({ details }) => [`the outcome of ${textAt(details, "item")}: ${textAt(details, "state")}`],
    not: ({ details }) => [`item ${textAt(details, "item")} was not revoked: ${recordedMessage(details)}`],
  },
  "campaign.ended": { did: ({ details }) => [recordedMessage(details)], not: "an access review did not end" },
} as const satisfies Record<string, SentenceTemplate>;

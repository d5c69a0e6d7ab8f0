// Sentences for the audit events of access reviews.
// They name items by id, because only reviewers and auditors may see who has which access.

import { textAt } from "../../core/json/json.ts";
import { quoted, saidIn, say } from "./say.ts";
import type { Telling } from "./telling.ts";

export const campaignTellings = {
  "campaign.started": { did: ({ details }) => [saidIn(details)], not: "not all access could be read" },
  "campaign.decided": {
    did: (record, names) =>
      say`${names.actor(record)} chose to ${textAt(record.details, "choice")} ${textAt(record.details, "item")}${quoted(record.details.reason)}`,
    not: "an answer in an access review was refused",
  },
  "campaign.item": {
    did: ({ details }) => [`the outcome of ${textAt(details, "item")}: ${textAt(details, "state")}`],
    not: ({ details }) => [`item ${textAt(details, "item")} was not revoked: ${saidIn(details)}`],
  },
  "campaign.ended": { did: ({ details }) => [saidIn(details)], not: "an access review did not end" },
} as const satisfies Record<string, Telling>;

// Sentences for the audit events of starting, ending and muting a watch.
import { textAt } from "../../core/json/json.ts";
import { recordedMessage, renderTimeDetail, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

export const subscriptionSentences = {
  "watch.started": {
    did: (record, names) =>
      record.actor === null
        ? [`a watch of ${textAt(record.details, "scope")} began, by the ${textAt(record.details, "source")}`]
        : say`${names.actor(record)} started watching ${textAt(record.details, "scope")}`,
    not: "a watch did not begin",
  },
  "watch.ended": {
    did: ({ details }) => [`the watch of ${textAt(details, "scope")} ended: ${recordedMessage(details)}`],
    not: "a watch did not end",
  },
  "watch.muted": {
    did: (record, names) =>
      record.details.until === undefined
        ? say`${names.actor(record)} ended the mute of the watch's message ${textAt(record.details, "notice")}`
        : say`${names.actor(record)} muted the watch's message ${textAt(record.details, "notice")} until ${renderTimeDetail(record.details, "until")}`,
    not: "a watch's message was not muted",
  },
} as const satisfies Record<string, SentenceTemplate>;

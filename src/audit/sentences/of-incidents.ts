// Sentences for the audit events of incidents.

import { textAt } from "../../core/json/json.ts";
import { quoted, recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const template: SentenceTemplate = {
  did(record, names) {
    const { details } = record;
    const subject = `${details.isDrill === true ? "drill" : "incident"} ${textAt(details, "incident")}`;
    const kind = textAt(details, "kind");
    const isQuoted = (kind === "note" || kind === "update") && record.actor !== null;
    return isQuoted
      ? say`${subject}: ${kind} by ${names.actor(record)}${quoted(details.says)}`
      : [`${subject}: ${recordedMessage(details)}`];
  },
  not: "an incident was not changed",
};

export const incidentSentences = {
  "incident.declared": template,
  "incident.changed": template,
  "incident.noted": template,
} as const;

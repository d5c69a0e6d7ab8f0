// Sentences for the audit events of incidents.

import { textAt } from "../../core/json/json.ts";
import { quoted, saidIn, say } from "./say.ts";
import type { Telling } from "./telling.ts";

const told: Telling = {
  did(record, names) {
    const { details } = record;
    const about = `${details.isDrill === true ? "drill" : "incident"} ${textAt(details, "incident")}`;
    const kind = textAt(details, "kind");
    const isQuoted = (kind === "note" || kind === "update") && record.actor !== null;
    return isQuoted
      ? say`${about}: ${kind} by ${names.actor(record)}${quoted(details.says)}`
      : [`${about}: ${saidIn(details)}`];
  },
  not: "an incident was not changed",
};

export const incidentTellings = {
  "incident.declared": told,
  "incident.changed": told,
  "incident.noted": told,
} as const;

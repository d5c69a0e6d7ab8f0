// Redacts what programs report through the API server, as it enters: the messages of events, statuses and errors.
// They often quote a log, and far too many places show them for each to do it.
import { mapInSlices } from "../../core/async/event-loop.ts";
import { isJsonObject, type Json, listAt } from "../../core/json/json.ts";
import { redact, redactLog } from "../../core/secrets/secrets.ts";

const reportName = /(?:message|error|reason|note|description)s?$/i;

/** Alters an answer that was just parsed, since a copy of a large list would take much memory. */
export async function redactAnswerReports(body: Json | undefined): Promise<void> {
  redactReports(body);
  await mapInSlices(listAt(body, "items"), redactReports);
}

/** Takes an object, a Status or an event of a watch. What people declare, such as `spec` and `data`, stays exact. */
export function redactReports(value: Json | undefined): void {
  if (value === undefined || !isJsonObject(value)) return;

  // The items of a list have no `kind`.
  const isEvent = "involvedObject" in value || "regarding" in value;
  if (isEvent || value.kind === "Status") redactBelow(value, false);
  else if (value.status !== undefined) redactBelow(value.status, false);
  else if (!("metadata" in value)) redactReports(value.object);
}

function redactBelow(value: Json, isReport: boolean): void {
  if (typeof value !== "object" || value === null) return;

  const fields = value as Record<string, Json>;
  for (const [name, field] of Object.entries(fields)) {
    const holdsReport = isReport || reportName.test(name);
    if (typeof field !== "string") redactBelow(field, holdsReport);
    else if (holdsReport) fields[name] = redactReport(field);
  }
}

/** The bot reads names and addresses in these texts. So they stay whole if the last redaction hides as much. */
function redactReport(text: string): string {
  const redacted = redactLog(text);
  return redacted === text || redacted === redact(text) ? text : redacted;
}

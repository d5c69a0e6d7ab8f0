// Redacts what programs report through the API server, as it enters: the messages of events, statuses and errors.
// They often quote a log, and far too many places show them for each to do it.
import { mapInSlices } from "../../core/async/event-loop.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { redact, redactLog } from "../../core/secrets/secrets.ts";
import { redactorOf } from "../../kubernetes/pod-output.ts";
import { findSpecSecrets } from "../../kubernetes/spec-secrets.ts";
import type { KnownSpecs } from "./known-specs.ts";

const reportName = /(?:message|error|reason|note|description)s?$/i;

/** Alters an answer that was just parsed, since a copy of a large list would take much memory. */
export async function redactAnswerReports(body: Json | undefined, specs?: KnownSpecs): Promise<void> {
  redactReports(body, specs);
  await mapInSlices(listAt(body, "items"), (item) => redactReports(item, specs));
  await mapInSlices(listAt(body, "rows"), (row) => redactRow(row, specs));
}

/**
 * Takes an object, a Status or an event of a watch. What people declare, such as `spec` and `data`, stays exact.
 * `specs` learns from pods and workloads, and serves events.
 */
export function redactReports(value: Json | undefined, specs?: KnownSpecs): void {
  if (value === undefined || !isJsonObject(value)) return;

  if (value.kind === "Status" || "metadata" in value || "status" in value || isEvent(value)) {
    redactObject(value, secretsOf(value, specs));
    return;
  }
  redactReports(value.object, specs);
  if (value.type === "DELETED") specs?.markDeleted(value.object ?? null);
}

/** The items of a list have no `kind`. */
const isEvent = (object: JsonObject): boolean => "involvedObject" in object || "regarding" in object;

function secretsOf(object: JsonObject, specs: KnownSpecs | undefined): readonly string[] {
  if (isEvent(object)) {
    const subject = object.involvedObject ?? object.regarding;
    return specs?.of(textAt(subject, "namespace"), textAt(subject, "name")) ?? [];
  }

  const secrets = findSpecSecrets(object);
  specs?.learn(object, secrets);
  return secrets;
}

function redactObject(object: JsonObject, secrets: readonly string[]): void {
  const reports = isEvent(object) || object.kind === "Status" ? object : (object.status ?? null);
  redactBelow(reports, false, secrets);
}

/** Whoever prints a table applies the rules for logs to it, but knows no spec. */
function redactRow(row: Json, specs: KnownSpecs | undefined): void {
  const object = at(row, "object");
  if (!isJsonObject(object)) return;
  const secrets = secretsOf(object, specs);
  if (secrets.length === 0) return;

  redactObject(object, secrets);

  const cells = listAt(row, "cells") as Json[];
  const name = textAt(object, "metadata", "name");
  for (const [index, cell] of cells.entries())
    if (typeof cell === "string" && cell !== name) cells[index] = redactReport(cell, secrets);
}

function redactBelow(value: Json, isReport: boolean, secrets: readonly string[]): void {
  if (typeof value !== "object" || value === null) return;

  const fields = value as Record<string, Json>;
  for (const [name, field] of Object.entries(fields)) {
    const holdsReport = isReport || reportName.test(name);
    if (typeof field !== "string") redactBelow(field, holdsReport, secrets);
    else if (holdsReport) fields[name] = redactReport(field, isReasonCode(name, field) ? [] : secrets);
  }
}

/** The bot acts on words such as `Completed`, whatever a spec hides. */
const isReasonCode = (name: string, text: string): boolean => name === "reason" && /^[A-Za-z]*$/.test(text);

/** The bot reads names and addresses in these texts. So they stay whole if the last redaction hides as much. */
function redactReport(text: string, secrets: readonly string[]): string {
  const redacted = secrets.length === 0 ? redactLog(text) : redactorOf(secrets)(text);
  if (redacted === text) return text;
  return redacted === redact(text) && !secrets.some((secret) => text.includes(secret)) ? text : redacted;
}

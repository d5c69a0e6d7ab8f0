// Exports audit records as OpenTelemetry logs, by OTLP over HTTP with JSON.
// Source: opentelemetry.io/docs/specs/otlp/#otlphttp, opentelemetry-proto logs.proto

import { at, type Json, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { call } from "../https/get.ts";

export interface OtlpLogsSettings {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly ca: string | null;
}

export interface ExportedRecord {
  readonly seq: number;
  /** Null if the record's content was pruned before it was sent. */
  readonly record: AuditRecord | null;
  readonly line: string;
}

const timeoutMs = 30_000;
const maxAnswerBytes = 64_000;
/** SeverityNumber of logs.proto. */
const severities = { ok: [9, "INFO"], refused: [13, "WARN"], failed: [17, "ERROR"] } as const;

/** The records that the collector rejected from a batch that it otherwise accepted. */
export interface RejectedLogs {
  readonly count: number;
  /** The collector's error message, or "". */
  readonly why: string;
}

/**
 * Resolves to what the collector rejected, or null if it took everything. A rejection is final: the batch must not be
 * sent again (OTLP specification, "OTLP/HTTP Response", "Partial Success"). Throws with the status if it took nothing.
 */
export async function exportLogs(
  { url, headers, ca }: OtlpLogsSettings,
  records: readonly ExportedRecord[],
): Promise<RejectedLogs | null> {
  const answer = await call(url, {
    method: "POST",
    body: JSON.stringify(buildBody(records)),
    headers: { ...headers, "content-type": "application/json" },
    maxBytes: maxAnswerBytes,
    timeoutMs,
    privateAddresses: true,
    ...(ca === null ? {} : { ca }),
  });
  if (answer.kind !== "answer") throw new Error(`the collector is unreachable: ${answer.why}`);
  if (answer.status !== 200) throw new Error(`the collector answered ${answer.status}`);
  return parseRejected(answer.text);
}

function parseRejected(text: string): RejectedLogs | null {
  const partialSuccess = parsePartialSuccess(text);
  // 64-bit numbers are text in protobuf's JSON, and some collectors send them as numbers.
  const count = Number(at(partialSuccess, "rejectedLogRecords") ?? 0);
  return count > 0 ? { count, why: textAt(partialSuccess, "errorMessage") } : null;
}

/** A response without a JSON body counts as a full success. */
function parsePartialSuccess(text: string): Json | undefined {
  return at(tryJson(text), "partialSuccess");
}

const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });

function logRecord({ seq, record, line }: ExportedRecord): object {
  const [severityNumber, severityText] = severities[record?.outcome ?? "ok"];
  const request = record?.request ?? null;
  return {
    // Zero means unknown (logs.proto). The time of a pruned record is lost with its content.
    timeUnixNano: record === null ? "0" : `${record.at}000000`,
    severityNumber,
    severityText,
    body: { stringValue: line },
    attributes: [
      text("event.name", `countersign.${record?.code ?? "pruned"}`),
      text("countersign.seq", String(seq)),
      ...(request === null ? [] : [text("countersign.request", request)]),
    ],
  };
}

function buildBody(records: readonly ExportedRecord[]): object {
  const logRecords = records.map(logRecord);
  return {
    resourceLogs: [
      {
        resource: { attributes: [text("service.name", "countersign")] },
        scopeLogs: [{ scope: { name: "countersign.audit" }, logRecords }],
      },
    ],
  };
}

// Formats audit records as syslog messages (RFC 5424).
// Messages are framed by octet counting (RFC 6587, 3.4.1; RFC 5425, 4.3).
import type { AuditRecord } from "../../core/records/audit.ts";
import { splitLine } from "./parts.ts";

/** RFC 5424, 6.2.1: 13 is "log audit". */
const facility = 13;
/** 6.2.1: notice for what happened, warning for what was refused, error for what went wrong. */
const severities = { ok: 5, refused: 4, failed: 3 } as const;
/** 6.3.2: a custom name needs a private enterprise number. 32473 is the one for examples (RFC 5612). */
const dataId = "countersign@32473";

/** For a record whose content was pruned before it was sent. Its line only identifies it. */
export function prunedMessage(seq: number, line: string, sender: { readonly host: string }): string {
  return `<${facility * 8 + severities.ok}>1 - ${syslogHostname(sender)} countersign - pruned [${dataId} seq="${seq}"] \uFEFF${line}`;
}

interface Sender {
  readonly host: string;
  /** The largest message that the server takes whole. It cuts a longer one, and does not say so. */
  readonly maxBytes: number;
}

/** Returns one message, or several if the line is too long for one. */
export function syslogMessages(record: AuditRecord, line: string, sender: Sender): readonly string[] {
  const { seq, at, code, outcome, request } = record;
  const priority = facility * 8 + severities[outcome];
  const params: readonly (readonly [string, string])[] = [
    ["seq", String(seq)],
    ["outcome", outcome],
    ...(request === null ? [] : [["request", request] as const]),
  ];
  const data = params.map(([name, value]) => `${name}="${value.replace(/["\\\]]/g, "\\$&")}"`).join(" ");
  // The byte-order mark declares that the rest is UTF-8 (6.4).
  const header = `<${priority}>1 ${new Date(at).toISOString()} ${syslogHostname(sender)} countersign - ${code.slice(0, 32)} [${dataId} ${data}] \uFEFF`;
  return splitLine(seq, line, sender.maxBytes - Buffer.byteLength(header)).map((text) => header + text);
}

function syslogHostname({ host }: { readonly host: string }): string {
  return host.replace(/[^\x21-\x7e]/g, "").slice(0, 255) || "-";
}

export function frameMessage(message: string): string {
  return `${Buffer.byteLength(message)} ${message}`;
}

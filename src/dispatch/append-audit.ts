// Records an audit event with its usual line, for code that has only the audit channel's id.

import type { Tx } from "../core/ports/store.ts";
import type { AuditEvent, AuditRecord } from "../core/records/audit.ts";
import { recordAudit } from "./record-audit.ts";
import { auditLine } from "./render/audit-line.ts";

/** This imports the text of every event, so the executor calls `recordAudit` instead. */
export function appendAudit(tx: Tx, event: AuditEvent, auditChannel: string): Promise<AuditRecord> {
  return recordAudit({ channels: { audit: auditChannel }, messages: { auditLine } }, tx, event);
}

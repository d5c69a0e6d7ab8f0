// Builds the audit events of recordings. They belong to the grant's request, so a private incident's stay private.

import type { AuditCode, AuditEvent } from "../../../core/records/audit.ts";
import type { Shell } from "../../../core/records/shell.ts";
import { type EventFields, plainEvent } from "../../../dispatch/api/audit.ts";

export function recordingEvent(code: AuditCode, shell: Shell, fields: EventFields): AuditEvent {
  const { cluster, namespace, pod, container } = shell.target;
  const details = { shell: shell.id, holder: shell.holder.userId, cluster, namespace, pod, container };
  return { ...plainEvent(code, { ...fields, details: { ...details, ...fields.details } }), request: shell.grant };
}

// Builds the audit events that dispatch writes.

import type { JsonObject } from "../core/json/json.ts";
import { agentField, answerAgeField, type Person } from "../core/person.ts";
import type { AuditActor, AuditCode, AuditEvent } from "../core/records/audit.ts";
import type { Request } from "../core/records/request.ts";

function toAuditActor(person: Person): AuditActor {
  return {
    human: person.human,
    userId: person.account.userId,
    name: person.name,
    teamId: person.account.teamId,
    subject: person.subject === null ? null : `${person.subject.issuer}#${person.subject.subject}`,
    assurance: person.assurance,
    ...agentField(person),
    ...answerAgeField(person),
  };
}

export interface EventFields {
  readonly actor: Person | null;
  readonly channel?: string;
  readonly outcome?: AuditEvent["outcome"];
  readonly details?: JsonObject;
}

/** Builds an event that belongs to a request. */
export function requestEvent(code: AuditCode, request: Request, fields: EventFields): AuditEvent {
  return {
    code,
    outcome: fields.outcome ?? "ok",
    actor: fields.actor === null ? null : toAuditActor(fields.actor),
    request: request.id,
    version: request.version,
    digest: request.plan.digest,
    channel: fields.channel ?? null,
    details: fields.details ?? {},
  };
}

/** Builds an event that belongs to no request. */
export function plainEvent(code: AuditCode, fields: EventFields): AuditEvent {
  return {
    code,
    outcome: fields.outcome ?? "ok",
    actor: fields.actor === null ? null : toAuditActor(fields.actor),
    request: null,
    version: null,
    digest: null,
    channel: fields.channel ?? null,
    details: fields.details ?? {},
  };
}

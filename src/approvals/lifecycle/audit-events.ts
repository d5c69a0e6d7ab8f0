// Builds audit events about a request, filled in from the stored request.

import type { JsonObject } from "../../core/json/json.ts";
import { answerAgeField, type Person, toPersonRef } from "../../core/person.ts";
import type { AuditActor, AuditCode, AuditEvent } from "../../core/records/audit.ts";
import type { Request } from "../../core/records/request.ts";
import type { WebProof } from "../../core/records/web.ts";
import type { Effect } from "./events.ts";

interface AuditFields {
  readonly by?: Person;
  readonly outcome?: AuditEvent["outcome"];
  readonly details?: JsonObject;
}

export function auditEffect(code: AuditCode, request: Request, fields: AuditFields = {}): Effect {
  const event: AuditEvent = {
    code,
    outcome: fields.outcome ?? "ok",
    actor: fields.by === undefined ? null : toAuditActor(fields.by),
    request: request.id,
    version: request.version,
    digest: request.plan.digest,
    channel: request.card.channelId,
    details: fields.details ?? {},
  };
  return { kind: "audit", event };
}

/** Audit details of an approval that an incident relaxed. Auditors count it as an exception. */
export function relaxedAuditDetails({ powers }: Request): JsonObject {
  return powers?.isUsed === true ? { relaxedIn: powers.incident } : {};
}

/** Audit details of a request or a vote from the web page. */
export function webDetails({ webProof }: { readonly webProof?: WebProof["kind"] | undefined }): JsonObject {
  return webProof === undefined ? {} : { webProof };
}

function toAuditActor(person: Person): AuditActor {
  const subject = person.subject === null ? null : `${person.subject.issuer}#${person.subject.subject}`;
  const { account, assurance } = person;
  return { ...toPersonRef(person), teamId: account.teamId, subject, assurance, ...answerAgeField(person) };
}

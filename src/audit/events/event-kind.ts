// The type that documents an audit event, and builders for its schema and examples.

import { asHumanId, type RequestId } from "../../core/ids.ts";
import { type Digest, digestOfText } from "../../core/json/digest.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { AuditActor, AuditCode, AuditEvent } from "../../core/records/audit.ts";

/** JSON Schema 2020-12 of one member of `details`. */
export type DetailSchema = JsonObject;

export interface EventKind {
  /** The meaning of each member of `details`. Members that are not listed may appear too. */
  readonly details: Readonly<Record<string, DetailSchema>>;
  /** Members that are always present on success. */
  readonly required: readonly string[];
  /** An example of success, or the code of the event that records success. */
  readonly success: AuditEvent | AuditCode;
  /** An example of a refusal or failure, or the code of the event that records it. Its details always hold `says`. */
  readonly failure: AuditEvent | AuditCode;
}

export const text = (description: string): DetailSchema => ({ type: "string", description });
export const textOrNull = (description: string): DetailSchema => ({ type: ["string", "null"], description });
export const count = (description: string): DetailSchema => ({ type: "integer", minimum: 0, description });
export const booleanDetail = (description: string): DetailSchema => ({ type: "boolean", description });
export const texts = (description: string): DetailSchema => ({
  type: "array",
  items: { type: "string" },
  description,
});
export const oneOf = (values: readonly string[], description: string): DetailSchema => ({ enum: values, description });

/** Present in every failure. */
export const says = text("One sentence: why it was refused, or what went wrong.");
export const refusal = text("The refusal's code (refusals.md).");

export const sampleDigest: Digest = digestOfText("an example");
export const sampleTime = 1_793_000_000_000;

const sampleActor: AuditActor = {
  human: asHumanId("slack:T024BE7LD/U061F7AUR"),
  userId: "U061F7AUR",
  name: "Ada",
  teamId: "T024BE7LD",
  subject: null,
  assurance: "directory",
};

type EventFields = Partial<AuditEvent> & Pick<AuditEvent, "code" | "details">;

/** An event by the bot itself, without a request. */
export function botEvent(fields: EventFields): AuditEvent {
  const emptyFields = { actor: null, request: null, version: null, digest: null, channel: null };
  return { outcome: "ok", ...emptyFields, ...fields };
}

/** An event by the bot in the name of a service account. */
export function accountEvent(fields: EventFields): AuditEvent {
  const id = "account:reports";
  const actor = {
    ...sampleActor,
    human: asHumanId(id),
    userId: id,
    name: "Reports",
    teamId: "",
    assurance: "linked",
  } as const;
  return botEvent({ actor, channel: "C024BE91L", ...fields });
}

/** An event by the bot about a request. */
export function requestEvent(fields: EventFields): AuditEvent {
  const request = "r-4k7m2qx" as RequestId;
  return botEvent({ request, version: 1, digest: sampleDigest, channel: "C024BE91L", ...fields });
}

/** An event by a person about a request. */
export function personRequestEvent(fields: EventFields): AuditEvent {
  return requestEvent({ actor: sampleActor, ...fields });
}

/** An event by a person, without a request. */
export function personEvent(fields: EventFields): AuditEvent {
  return botEvent({ actor: sampleActor, channel: "C024BE91L", ...fields });
}

/** Set for a command that was typed in a private incident, or is about one. */
export const privacy = {
  incident: text("The private incident that it concerns."),
  isPrivate: booleanDetail("Only the incident's members are shown this in Slack."),
};

export const webProof = oneOf(
  ["cookie", "sign-in", "passkey"],
  "It came from the web page, with this proof. A cookie only denies and halts. Absent for Slack.",
);

// Appends an audit record and queues its line for the audit channel, in one transaction.

import type { JsonObject } from "../core/json/json.ts";
import type { Tx } from "../core/ports/store.ts";
import type { AuditCode, AuditEvent, AuditRecord } from "../core/records/audit.ts";
import type { Request } from "../core/records/request.ts";
import { redactJson } from "../core/secrets/secrets.ts";
import type { Messages } from "./deps.ts";

interface AuditDeps {
  readonly channels: { readonly audit: string };
  readonly messages: Pick<Messages, "auditLine">;
}

/** The routine steps of a successful request. Its end, break-glass and anything unusual are not routine. */
const routineCodes: ReadonlySet<AuditCode> = new Set([
  ...(["request.posted", "approvers.asked", "look.started", "look.ended", "vote.cast", "request.approved"] as const),
  ...(["execution.claimed", "write.intended", "write.done", "execution.verified", "run.step"] as const),
  "output.saved",
  "grant.used",
]);

/** Base64url that the bot has verified. It can look like a token by chance, and with a mask no signature would verify. */
const verbatimDetails: Partial<Record<AuditCode, readonly string[]>> = {
  "vote.cast": ["passkey"],
  "passkey.enrolled": ["key", "publicKey", "origin", "fingerprint"],
  "passkey.removed": ["key"],
};

function redactDetails({ code, details }: AuditEvent): JsonObject {
  const names = verbatimDetails[code] ?? [];
  const verbatim = Object.entries(details).filter(([name]) => names.includes(name));
  return { ...redactJson(details), ...Object.fromEntries(verbatim) };
}

export const topLineKey = (request: string): string => `audit:${request}`;

/**
 * The record is authoritative and the post is a copy. Secrets are redacted from both. The lines of one request form a
 * thread under the first.
 */
export async function recordAudit(
  deps: AuditDeps,
  tx: Tx,
  event: AuditEvent,
  { hasOwnAuditLine }: Pick<Request, "hasOwnAuditLine"> = {},
): Promise<AuditRecord> {
  const record = await tx.audit.append({ ...event, details: redactDetails(event) });
  const root = event.request === null ? null : topLineKey(event.request);
  const opens = event.code === "request.created";
  const isEditable = opens && hasOwnAuditLine === true;
  await tx.outbox.put({
    // A restored store reuses sequence numbers. Without the hash, the post of a lost entry would count as this entry's post.
    key: opens && root !== null ? root : `audit:#${record.seq}:${record.hash.slice(-12)}`,
    living: isEditable,
    to: { channelId: deps.channels.audit, thread: root === null || opens ? null : { key: root } },
    message: deps.messages.auditLine(record),
    request: event.request,
    lane: "audit",
    copiesRecord: true,
    // A request that ends at once then has its outcome in its first post, and needs no edit.
    routine: isEditable || (root !== null && event.outcome === "ok" && routineCodes.has(event.code)),
  });
  return record;
}

// Reads the conditions of cert-manager Certificates, and decides when to warn of a certificate's expiry.
import { type Json, textAt } from "../core/json/json.ts";
import { dayMs, hourMs } from "../core/time/duration.ts";
import { findCondition, isTrue } from "./find-condition.ts";

export const certificateKind = "certificates.cert-manager.io";
export const tlsSecrets = "type=kubernetes.io/tls";

const soonMs = 14 * dayMs;
/** A renewal that began on time gets this long. */
const issuingMs = hourMs;

/** Returns the condition's message without a full stop. */
export function formatCondition(object: Json, type: string): string {
  const condition = findCondition(object, type);
  const text = textAt(condition, "message") || textAt(condition, "reason") || "its controller has not reported yet";
  return text.replace(/\.$/, "");
}

export const statusTime = (object: Json, field: string): number | null =>
  Date.parse(textAt(object, "status", field)) || null;

/** Returns how long cert-manager has been issuing it, if that is longer than a renewal takes, or else null. */
export function stuckForMs(certificate: Json, now: number): number | null {
  const ms = now - Date.parse(textAt(findCondition(certificate, "Issuing"), "lastTransitionTime"));
  return isTrue(certificate, "Issuing") && ms > issuingMs ? ms : null;
}

/** A certificate that lives for a day always ends soon. That matters only once its renewal is late. */
export function warningStart(endsAt: number, certificate: Json): number {
  return Math.min(endsAt, Math.max(endsAt - soonMs, (statusTime(certificate, "renewalTime") ?? 0) + issuingMs));
}

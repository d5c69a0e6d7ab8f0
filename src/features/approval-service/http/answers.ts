// Builds the approval service's JSON responses, and maps refusals to HTTP statuses.

import type { WebResponse } from "../../../core/http/route.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import type { Request } from "../../../core/records/request.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { RefusalCode } from "../../../core/refusal-codes.ts";
import { redact } from "../../../core/secrets/secrets.ts";

export function jsonResponse(status: number, body: JsonObject, headers: WebResponse["headers"] = {}): WebResponse {
  return {
    status,
    headers: { "content-type": "application/json", "cache-control": "no-store", ...headers },
    body: `${JSON.stringify(body, null, 2)}\n`,
  };
}

/** Only the statement is signed: the rest is for people and for deciding whether to poll again. */
export function approvalStatusBody({ id, state, statement, says, expiresAt, invocation }: Request): JsonObject {
  const common = { id, digest: invocation.args.digest ?? "" };
  if (statement === undefined) {
    const isWaiting = state === "planned" || state === "pending";
    const expires_at = new Date(expiresAt).toISOString();
    return { ...common, state: "pending", says: redact(isWaiting ? `waiting for ${says}` : says), expires_at };
  }
  const { decision, jws } = statement;
  return { ...common, state: decision, says: decision === "approved" ? decision : redact(says), statement: jws };
}

/** All other refusals are 403. After 429 and 503 the same call may succeed. */
const statuses: readonly (readonly [number, readonly RefusalCode[]])[] = [
  [400, ["bad-argument", "missing-argument"]],
  [404, ["no-such-request", "no-such-system"]],
  [409, ["key-reused", "request-over", "execution-started"]],
  [422, ["contains-credential", "not-a-member", "reason-required", "reason-pattern"]],
  [429, ["busy"]],
  [503, ["identity-unknown", "freezes-unknown", "store-unavailable", "audit-unavailable", "starting-anew"]],
  [503, ["clock-jumped", "clock-differs", "target-unreachable"]],
];

export function refusalResponse(
  { code, message, hint }: Refusal,
  status = statuses.find(([, codes]) => codes.includes(code))?.[0] ?? 403,
  headers: WebResponse["headers"] = status === 429 || status === 503 ? { "retry-after": "10" } : {},
): WebResponse {
  return jsonResponse(status, { refusal: { code, message: redact(message), hint: redact(hint) } }, headers);
}

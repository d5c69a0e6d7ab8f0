// Classifies a failed Slack call as refused, rate-limited or unknown, without keeping the response.
import { WebAPIHTTPError, WebAPIPlatformError, WebAPIRateLimitedError } from "@slack/web-api";
import { findProxyError } from "../https/proxy.ts";

export type Failure =
  /** Slack rejected the call with this code. Nothing happened. */
  | { readonly kind: "refused"; readonly code: string }
  | { readonly kind: "rate-limited"; readonly afterMs: number }
  /** No answer could be understood, so the call may have taken effect. */
  | { readonly kind: "unknown"; readonly message: string };

const unclearCodes = new Set([
  "internal_error",
  "fatal_error",
  "service_unavailable",
  "request_timeout",
  "team_added_to_org",
]);

/** Whether this error code leaves it open if the call took effect. */
export const isUnclear = (code: string): boolean => unclearCodes.has(code);

/** Slack's codes match this pattern. A truncated JSON body that was read as a code does not. */
const codePattern = /^[a-z][a-z0-9_]{1,80}$/;

/** A failed upload. The upload URL is not a Web API method, and answers only with an HTTP status. */
export class UploadRejected extends Error {
  override readonly name = "UploadRejected";
  readonly status: number;
  readonly retryAfter: number | null;
  constructor(status: number, retryAfter: string | null) {
    super(`upload answered ${status}`);
    this.status = status;
    const seconds = Number.parseInt(retryAfter ?? "", 10);
    this.retryAfter = Number.isNaN(seconds) ? null : seconds;
  }
}

/** A listing that Slack did not finish within its time limit. */
export class SlowListing extends Error {
  override readonly name = "SlowListing";
  constructor(method: string, limitMs: number) {
    super(`Slack did not answer ${method} within ${limitMs / 1_000} seconds`);
  }
}

/** The bot's own code for a channel that another organisation can read. */
export const sharedCode = "shared_channel";

/** A write that was not sent, because its channel is shared or Slack did not say. */
export class ChannelHeld extends Error {
  override readonly name = "ChannelHeld";
  readonly failure: Failure;
  constructor(failure: Failure) {
    super(`nothing is written to the channel: ${failureText(failure)}`);
    this.failure = failure;
  }
}

/** Whether Slack would refuse the write too, so that holding it is of no use. */
export const isGone = (failure: Failure): boolean =>
  failure.kind === "refused" && (failure.code === "channel_not_found" || failure.code === "is_archived");

export function toFailure(error: unknown): Failure {
  if (error instanceof ChannelHeld) return error.failure;
  if (error instanceof SlowListing) return { kind: "unknown", message: error.message };
  if (error instanceof UploadRejected) {
    if (error.status === 429) return { kind: "rate-limited", afterMs: Math.max(1, error.retryAfter ?? 5) * 1000 };
    return { kind: "unknown", message: `HTTP ${error.status}` };
  }
  if (error instanceof WebAPIRateLimitedError)
    return { kind: "rate-limited", afterMs: Math.max(1, error.retryAfter) * 1000 };
  if (error instanceof WebAPIPlatformError) {
    const code = error.data.error;
    if (code === "ratelimited" || code === "rate_limited") return { kind: "rate-limited", afterMs: 5_000 };
    if (!codePattern.test(code)) return { kind: "unknown", message: "unreadable answer" };
    return isUnclear(code) ? { kind: "unknown", message: code } : { kind: "refused", code };
  }
  if (error instanceof WebAPIHTTPError) {
    if (error.statusCode === 429) return { kind: "rate-limited", afterMs: 5_000 };
    return { kind: "unknown", message: `HTTP ${error.statusCode}` };
  }
  return {
    kind: "unknown",
    message: findProxyError(error)?.message ?? (error instanceof Error ? error.name : "unknown"),
  };
}

/** Tokens that no longer work: no retry helps until an operator acts. */
const tokenCodes = new Set([
  "invalid_auth",
  "not_authed",
  "account_inactive",
  "token_revoked",
  "token_expired",
  "team_disabled",
  "user_removed_from_team",
]);

export function isTokenFailure(code: string): boolean {
  return tokenCodes.has(code);
}

/** The whole app is shut out until a migration or a limit ends, or an admin acts. Source: docs.slack.dev/reference/methods/chat.update */
const workspaceCodes = new Set([
  "accesslimited",
  "ekm_access_denied",
  "external_channel_migrating",
  "message_limit_exceeded",
  "not_allowed_token_type",
  "org_login_required",
  "team_access_not_granted",
  "two_factor_setup_required",
]);

/**
 * Whether the failure is general and not about this call, so that it will work once Slack, the network or the token
 * does.
 */
export function isOutage(failure: Failure): boolean {
  return failure.kind !== "refused" || isTokenFailure(failure.code) || workspaceCodes.has(failure.code);
}

/** For the operator's log: a few words, no content. */
export function failureText(failure: Failure): string {
  if (failure.kind === "refused") return failure.code;
  return failure.kind === "rate-limited" ? `rate limited for ${failure.afterMs} ms` : failure.message;
}

// Turns the errors of the native OAuth client into messages for the terminal. They never hold a token.
import { AuthorizationResponseError, ResponseBodyError } from "openid-client";
import { CallError } from "./call.ts";

export class ProviderFailure extends Error {
  override readonly name = "ProviderFailure";
  /** The provider refused, so retrying does not help. */
  readonly isRefused: boolean;

  constructor(message: string, { isRefused }: { readonly isRefused: boolean }) {
    super(message);
    this.isRefused = isRefused;
  }
}

/** RFC 6749, sections 4.1.2.1 and 5.2; RFC 8628, section 3.5; RFC 8707, section 2. */
const meanings: ReadonlyMap<string, string> = new Map([
  ["access_denied", "denied access: you declined, or you are not allowed to use this client"],
  ["expired_token", "got no answer from you in time"],
  ["invalid_client", "does not know this client id as a public client"],
  ["unauthorized_client", "does not allow this kind of sign-in for this client"],
  ["invalid_scope", "does not give this client the scopes that the bot names"],
  ["invalid_target", "does not know the bot as a resource"],
  ["invalid_grant", "says that the sign-in has expired or was revoked"],
]);

export async function withProviderErrors<T>(issuer: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const subject = `The identity provider ${issuer}`;
    if (!(error instanceof AuthorizationResponseError || error instanceof ResponseBodyError))
      throw new ProviderFailure(`${subject} ${describeUnusable(error)}.`, { isRefused: false });
    const code = /^[a-z_]{1,60}$/.test(error.error) ? error.error : "an unreadable error";
    // Only a browser's answer is quoted: the token endpoint's may repeat the token that it was sent.
    const description = error instanceof AuthorizationResponseError ? (error.error_description ?? "") : "";
    const quoted = description === "" ? "" : ` It says: ${description.replace(/[^\x20-\x7e]+/g, " ").slice(0, 300)}`;
    const isRefused = code !== "server_error" && code !== "temporarily_unavailable";
    throw new ProviderFailure(`${subject} ${meanings.get(code) ?? "refused"} (${code}).${quoted}`, { isRefused });
  }
}

function describeUnusable(error: unknown): string {
  const call = [error, error instanceof Error ? error.cause : null].find((candidate) => candidate instanceof CallError);
  if (call !== undefined) return call.says;
  const code = error instanceof Error && "code" in error ? String(error.code) : "unknown";
  if (code === "OAUTH_TIMEOUT" || code === "OAUTH_ABORT") return "did not finish the sign-in in time";
  return `sent an answer that cannot be used (${code})`;
}

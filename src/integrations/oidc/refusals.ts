// Turns OIDC sign-in errors into refusals that hold no token, no authorization code and none of the provider's text.
import { AuthorizationResponseError, ResponseBodyError } from "openid-client";
import { at, type Json } from "../../core/json/json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { CallError } from "./call.ts";
import { DiscoveryError } from "./discovery.ts";

const retryHint = "Type `/ops login` to try again. If it happens again, send this message to the bot's admin.";
const laterHint = "Try again in a minute. If it lasts, send this message to the bot's admin.";

export function refused(title: string, message: string, hint: string = retryHint): Refusal {
  return refuse("sign-in-refused", `${title} ${message}.`, hint);
}

function unavailable(title: string, message: string): Refusal {
  return { ...refuse("sign-in-unavailable", `${title} ${message}.`, laterHint), isRetryable: true };
}

/** For `begin`: any error there means that sign-in is unavailable. */
export function discoveryRefusal(title: string, error: unknown): Refusal {
  const call = findInChain(error, CallError) ?? findInChain(error, DiscoveryError);
  if (call !== undefined) return unavailable(title, call.says);
  const { code, attribute } = errorParts(error);
  if (attribute === "issuer") return unavailable(title, "has a discovery document of another issuer");
  return unavailable(title, `has a discovery document that cannot be read (${code})`);
}

/**
 * For `finish`: no answer means "unavailable". A wrong answer, or one that the SDK can't parse, means "refused".
 * The SDK's errors about its own arguments (`ERR_INVALID_ARG_…`) are our fault, and are rethrown.
 */
export function exchangeRefusal(title: string, error: unknown): Refusal {
  const call = findInChain(error, CallError);
  if (call !== undefined) return unavailable(title, call.says);
  if (error instanceof AuthorizationResponseError) return providerErrorRefusal(title, error.error);
  if (error instanceof ResponseBodyError) return providerErrorRefusal(title, error.error);
  const parts = errorParts(error);
  if (parts.code.startsWith("ERR_")) throw error;
  return refused(title, formatSdkError(parts));
}

/** RFC 6749, sections 4.1.2.1 and 5.2; OpenID Connect Core 1.0, section 3.1.2.6; Slack's method page. */
const errors: Readonly<Record<string, string>> = {
  access_denied: "denied access: you declined, or you are not allowed to use it",
  login_required: "did not sign you in",
  interaction_required: "did not sign you in",
  consent_required: "did not get your consent",
  unmet_authentication_requirements: "could not sign you in with the required strength",
  invalid_grant: "rejected the code of this sign-in: it was used already, expired, or belongs to another sign-in",
  invalid_code: "rejected the code of this sign-in: it was used already, expired, or belongs to another sign-in",
  code_already_used: "rejected the code of this sign-in: it was used already",
  code_expired: "rejected the code of this sign-in: it has expired",
  invalid_client: "rejected the bot's client id or secret: the bot's admin must check both",
  invalid_client_id: "rejected the bot's client id: the bot's admin must check it",
  bad_client_secret: "rejected the bot's client secret: the bot's admin must check it",
  bad_redirect_uri: "rejected the bot's redirect URI: the bot's admin must register it there",
};

const transientErrors: ReadonlySet<string> = new Set([
  "server_error",
  "temporarily_unavailable",
  "internal_error",
  "service_unavailable",
  "ratelimited",
]);

function providerErrorRefusal(title: string, error: string): Refusal {
  const code = /^[a-z][a-z_]{1,60}$/.test(error) ? error : "an unreadable error";
  if (transientErrors.has(code)) return unavailable(title, `is temporarily unavailable (${code})`);
  const meaning = Object.hasOwn(errors, code) ? errors[code] : undefined;
  return refused(title, meaning === undefined ? `answered with ${code}` : `${meaning} (${code})`);
}

interface SdkErrorParts {
  readonly code: string;
  /** The SDK's constant error message. It is matched, never shown. */
  readonly words: string;
  readonly claim: string;
  readonly attribute: string;
}

function errorParts(error: unknown): SdkErrorParts {
  const parts = { code: "unknown", words: "", claim: "", attribute: "" };
  for (const cause of causeChain(error)) {
    if (cause instanceof Error) {
      // The SDK's errors wrap the runtime's, which may quote what they could not parse.
      if (!("code" in cause) || typeof cause.code !== "string") break;
      parts.code = cause.code;
      parts.words = cause.message;
    } else {
      const claim = at(cause as Json, "claim");
      const attribute = at(cause as Json, "attribute");
      if (typeof claim === "string") parts.claim = claim;
      if (typeof attribute === "string") parts.attribute = attribute;
      if (attribute === "issuer") break;
    }
  }
  return parts;
}

/** Maps the SDK's messages to ours. Any other error is named by its code. */
const sdkMessages: readonly (readonly [RegExp, string])[] = [
  [/provided only once|implicit and hybrid|JARM/, "sent an answer in a form that was not asked for"],
  [/"state"/, `sent an answer whose "state" is not of this sign-in`],
  [/"iss" \(issuer\)( response parameter|$)|response parameter "iss"/, `sent an answer whose "iss" is not its own`],
  [/no authorization code/, "sent an answer without a code"],
  [/"alg" header|JWS algorithm|JWS "alg"/, "sent an ID token that is not signed as agreed (alg)"],
  [/signature verification failed/, "sent an ID token whose signature is wrong"],
  [/no applicable keys/, "sent an ID token that is signed with none of its published keys"],
  [/multiple applicable keys/, "sent an ID token that does not say which of its keys signed it (kid)"],
  [/JWE/, "sent an ID token that is encrypted"],
  [/"crit"/, `sent an ID token with a critical header ("crit") that nobody here knows`],
  [/"id_token" property/, "sent no ID token"],
  [
    /body "\w+" property|body must be|content-type|parse "response"|parsing error/,
    "sent an answer that cannot be read",
  ],
  [/token_type/, "sent an access token of another type than Bearer"],
  [/modulusLength|CryptoKey/, "sent an ID token that is signed with a key too weak to be taken"],
  [/unexpected HTTP status/, "sent an answer that is neither a token nor an error"],
  [/Invalid JWT|JWT Header|JWT Payload/, "sent an ID token that cannot be read"],
];

function formatSdkError({ code, words, claim, attribute }: SdkErrorParts): string {
  if (attribute === "sub") return `answered for another "sub" at its userinfo endpoint`;
  if (claim !== "") return `sent an ID token whose "${claim}" is not right`;
  const match = /^(?:unexpected )?JWT "(\w{1,20})" \([\w ]+\) claim (missing|type)|ID Token "(\w{1,20})"/.exec(words);
  if (match !== null) {
    const name = match[1] ?? match[3] ?? "";
    return match[2] === "missing"
      ? `sent an ID token without "${name}"`
      : `sent an ID token whose "${name}" is not right`;
  }
  return sdkMessages.find(([pattern]) => pattern.test(words))?.[1] ?? `sent an answer that is not right (${code})`;
}

function causeChain(error: unknown): readonly unknown[] {
  const chain: unknown[] = [];
  for (let cause = error; cause !== undefined && cause !== null && chain.length < 6;) {
    chain.push(cause);
    cause = cause instanceof Error ? cause.cause : undefined;
  }
  return chain;
}

function findInChain<T>(error: unknown, kind: new (message: string) => T): T | undefined {
  return causeChain(error).find((cause) => cause instanceof kind) as T | undefined;
}

// Sends authenticated calls to a platform. Each ends as answered, refused or unknown, with credentials removed.

import { isJsonObject, type JsonObject, textAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import { serverErrorMessage } from "../../../integrations/https/error-message.ts";
import { JsonApi, type JsonRequest } from "../../../integrations/https/json.ts";
import type { Refused, Unknown } from "../../operator.ts";
import { refused, unknown } from "./answers.ts";
import type { Network } from "./variables.ts";

export interface SignIn {
  /** The secrets to remove from answers, besides the token. */
  readonly secrets: readonly string[];
  token(signal: AbortSignal): Promise<string | Refused>;
  /** Called when the platform rejects this token. Absent if no other token can be had. */
  forget?(token: string): void;
}

type Answer = { readonly kind: "answer"; readonly status: number; readonly body: JsonObject };
/** `status` is 0 if no answer came. */
export type Reply =
  Answer | ((Refused | Unknown) & { readonly status: number; readonly body: JsonObject; readonly isTooLarge?: true });
export type Ask = (request: JsonRequest & { readonly signal: AbortSignal }) => Promise<Reply>;

export interface Platform extends Network {
  readonly title: string;
  readonly base: string;
  readonly signIn: SignIn;
  readonly headers?: Readonly<Record<string, string>>;
}

export function fixedToken(token: string): SignIn {
  return { secrets: [], token: async () => token };
}

/** A call is sent again only after 401 or 403, which had no effect, and only with a new token. */
export function createCaller(platform: Platform): Ask {
  const { signIn } = platform;
  return async (request) => {
    const token = await signIn.token(request.signal);
    const reply = await send(platform, token, request);
    if (typeof token !== "string" || signIn.forget === undefined || ![401, 403].includes(reply.status)) return reply;
    signIn.forget(token);
    return send(platform, await signIn.token(request.signal), request);
  };
}

async function send(platform: Platform, token: string | Refused, request: JsonRequest): Promise<Reply> {
  if (typeof token !== "string") return { ...token, status: 0, body: {} };
  const { title, signIn } = platform;
  // Snowflake requires both of these headers.
  const headers = { accept: "application/json", "user-agent": "countersign-operator/1", ...platform.headers };
  const api = new JsonApi({ ...platform, system: title, headers, secrets: signIn.secrets }).withToken(token);
  const answer = await api.send(request);
  const response = { status: answer.status ?? 0, body: parseBody(answer.text ?? "", [token, ...signIn.secrets]) };
  if (answer.kind === "answer" && response.status < 300) return { kind: "answer", ...response };
  const failure = answer.kind === "unknown" ? unknown : refused;
  if (response.status !== 0)
    return { ...failure(formatHttpStatus(title, response.status, extractErrorText(response.body))), ...response };
  return {
    ...failure(answer.kind === "refused" ? noAnswer(title, answer.why) : `${textAt(answer, "says")}.`),
    ...response,
    ...(answer.kind === "refused" && answer.refusal.cause === "answer-too-large" && { isTooLarge: true }),
  };
}

export function noAnswer(title: string, why: string): string {
  return `${title} can't be asked: ${why.replace("allowPrivateNetwork", "PLATFORM_ALLOW_PRIVATE_NETWORK=true")}.`;
}

export function formatHttpStatus(title: string, status: number, detail: string): string {
  const meanings: Readonly<Record<number, string>> = {
    401: "rejected the operator's credential (401)",
    403: "denied the operator access (403)",
    429: "is rate limiting the operator (429)",
  };
  return `${title} ${meanings[status] ?? `answered ${status}`}${detail === "" ? "" : `: ${detail}`}.`;
}

/** Hightouch names an invalid field under `details`. */
function extractErrorText(body: JsonObject): string {
  const details = body.details === undefined ? "" : serverErrorMessage(null, JSON.stringify(body.details));
  return [serverErrorMessage(body, ""), details].filter((detail) => detail.length > 2).join(" ");
}

/** Returns {} unless the text is a JSON object. Secrets are removed after parsing, since a server may write `+` as `\u002B`. */
export function parseBody(text: string, secrets: readonly string[]): JsonObject {
  const forms = secrets.flatMap((secret) => [secret, new URLSearchParams({ s: secret }).toString().slice(2)]);
  const clean = (_: string, value: unknown) =>
    typeof value === "string" ? forms.reduce((rest, form) => rest.replaceAll(form, "[redacted]"), value) : value;
  const body = tryJson(text, jsonLimits.outsideSystem, clean);
  return isJsonObject(body) ? body : {};
}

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
/** `status` 0: no answer came. */
export type Reply = Answer | ((Refused | Unknown) & { readonly status: number; readonly body: JsonObject });
export type Ask = (ask: JsonRequest & { readonly signal: AbortSignal }) => Promise<Reply>;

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
  return async (ask) => {
    const token = await signIn.token(ask.signal);
    const reply = await send(platform, token, ask);
    if (typeof token !== "string" || signIn.forget === undefined || ![401, 403].includes(reply.status)) return reply;
    signIn.forget(token);
    return send(platform, await signIn.token(ask.signal), ask);
  };
}

async function send(platform: Platform, token: string | Refused, ask: JsonRequest): Promise<Reply> {
  if (typeof token !== "string") return { ...token, status: 0, body: {} };
  const { title, signIn } = platform;
  // Snowflake requires both.
  const headers = { accept: "application/json", "user-agent": "countersign-operator/1", ...platform.headers };
  const api = new JsonApi({ ...platform, system: title, headers, secrets: signIn.secrets }).withToken(token);
  const answer = await api.send(ask);
  const got = { status: answer.status ?? 0, body: parseBody(answer.text ?? "", [token, ...signIn.secrets]) };
  if (answer.kind === "answer" && got.status < 300) return { kind: "answer", ...got };
  const no = answer.kind === "unknown" ? unknown : refused;
  if (got.status !== 0) return { ...no(formatHttpStatus(title, got.status, extractErrorText(got.body))), ...got };
  return { ...no(answer.kind === "refused" ? noAnswer(title, answer.why) : `${textAt(answer, "says")}.`), ...got };
}

export function noAnswer(title: string, why: string): string {
  return `${title} can't be asked: ${why.replace("allowPrivateNetwork", "PLATFORM_ALLOW_PRIVATE_NETWORK=true")}.`;
}

export function formatHttpStatus(title: string, status: number, words: string): string {
  const meanings: Readonly<Record<number, string>> = {
    401: "rejected the operator's credential (401)",
    403: "denied the operator access (403)",
    429: "is rate limiting the operator (429)",
  };
  return `${title} ${meanings[status] ?? `answered ${status}`}${words === "" ? "" : `: ${words}`}.`;
}

/** Hightouch names the wrong field under `details`. */
function extractErrorText(body: JsonObject): string {
  const details = body.details === undefined ? "" : serverErrorMessage(null, JSON.stringify(body.details));
  return [serverErrorMessage(body, ""), details].filter((words) => words.length > 2).join(" ");
}

/** Empty unless it is a JSON object. Secrets are removed after parsing, since a server may write `+` as `\u002B`. */
export function parseBody(text: string, secrets: readonly string[]): JsonObject {
  const forms = secrets.flatMap((secret) => [secret, new URLSearchParams({ s: secret }).toString().slice(2)]);
  const clean = (_: string, value: unknown) =>
    typeof value === "string" ? forms.reduce((rest, form) => rest.replaceAll(form, "[redacted]"), value) : value;
  const body = tryJson(text, jsonLimits.outsideSystem, clean);
  return isJsonObject(body) ? body : {};
}

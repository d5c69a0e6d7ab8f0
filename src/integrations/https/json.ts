// A JSON HTTP client for one outside system. It turns failures into refusals that name the system.

import { rootCertificates } from "node:tls";
import { isJsonObject, type Json } from "../../core/json/json.ts";
import { type JsonProblem, jsonLimits, tryJson } from "../../core/json/read-json.ts";
import { readLargeJson } from "../../core/json/read-large-json.ts";
import { type Refusal, type RefusalCause, refuse, withCause, withDetail, withHint } from "../../core/refusal.ts";
import { type Authenticator, callAuthenticated, withAuthorization } from "./authenticator.ts";
import { serverErrorMessage } from "./error-message.ts";
import { type CallFailure, type CallOptions, type CallResult, call, tooLarge } from "./get.ts";

export interface JsonApiSettings {
  /** The system's name in messages. */
  readonly system: string;
  /** The base URL of all paths. */
  readonly base: string;
  /** Sent with every call, credential included. */
  readonly headers: Readonly<Record<string, string>>;
  readonly privateAddresses: boolean;
  readonly ca?: string;
  /** Values that are redacted from every response. */
  readonly secrets?: readonly string[];
  readonly sendsSecrets?: true;
  /** Adds to each call what `headers` can't hold. */
  readonly authenticator?: Authenticator;
}

export type JsonAnswer =
  /** `body` is null unless the text is JSON. */
  | { readonly kind: "answer"; readonly status: number; readonly body: Json | null; readonly text: string }
  /**
   * `why` completes "it cannot be asked: …". If the server answered, `status` is set and `says` is its error message,
   * or "".
   */
  | {
      readonly kind: "refused";
      readonly refusal: Refusal;
      readonly why: string;
      readonly status?: number;
      readonly says?: string;
      readonly text?: string;
    }
  | { readonly kind: "unknown"; readonly says: string; readonly status?: number; readonly text?: string };

const timeoutMs = 8_000;
const maxBytes = 4_000_000;
const wordsLeftOut = "its words are left out, since they may repeat a secret";
const tooLargeHint =
  "Nothing was done. The bot reads no more than that, so ask for less, such as a shorter time or fewer things, or tell whoever runs it.";
const ownCredentialHint =
  "Nothing was done. The admin of the bot must give this system a credential of its own, and name that in the configuration.";

const permanentHints: Partial<Record<RefusalCause, string>> = {
  "answer-too-large": tooLargeHint,
  "own-secret": ownCredentialHint,
};

export interface JsonRequest extends Pick<CallOptions, "onEtag" | "onAnswer"> {
  readonly method: CallOptions["method"];
  /** Relative to the base URL. User input in it must already be encoded. */
  readonly path: string;
  /** A list is sent as the same key several times. */
  readonly query?: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: Json;
  /** Added to the headers that every call has. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Whether the call changes nothing. By default only a GET counts as a read. */
  readonly isRead?: boolean;
  /** A deadline shared with other calls. */
  readonly signal?: AbortSignal;
  /** A higher limit, for a list that has no pages and no way to ask for less. */
  readonly maxBytes?: number;
  /** Default: 8 s. */
  readonly timeoutMs?: number;
}

export interface FileRequest {
  readonly maxBytes: number;
  /** Default: a minute. */
  readonly timeoutMs?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** `bot`, the default, sends the configured credential. `token` replaces only its Authorization header. */
  readonly as?: "bot" | "nobody" | { readonly token: string | null };
}

export interface FileAnswer {
  /** 302 for any redirect. */
  readonly status: number;
  /** The bytes are not redacted, so never show them. */
  readonly bytes: Buffer;
  /** The target of a redirect. */
  readonly location: string | null;
  /** The header `WWW-Authenticate`, or "". */
  readonly challenge: string;
  /** Set for a status of 400 or more. */
  readonly refusal: Refusal | null;
}

export class JsonApi {
  readonly #settings: JsonApiSettings;

  constructor(settings: JsonApiSettings) {
    this.#settings = settings;
  }

  /** The system's name in messages. */
  get system(): string {
    return this.#settings.system;
  }

  /** The path may hold a secret. */
  get base(): URL {
    return new URL(this.#settings.base);
  }

  /** A GET of any address, under this server's address rules. The caller decides who gets the credential. */
  async file(url: URL, { as = "bot", timeoutMs = 60_000, ...request }: FileRequest): Promise<FileAnswer | Refusal> {
    const { privateAddresses, ca, authenticator } = this.#settings;
    const token = typeof as === "object" ? as.token : null;
    const received: { bytes: Buffer; location: string | null; challenge: string } = {
      bytes: Buffer.alloc(0),
      location: null,
      challenge: "",
    };
    const options: CallOptions = {
      method: "GET",
      maxBytes: request.maxBytes,
      timeoutMs,
      privateAddresses,
      headers: { ...(as === "bot" && this.#settings.headers), ...request.headers },
      // A server with a private CA may keep its files in a public storage service.
      ...(ca !== undefined && { ca: url.origin === this.base.origin ? ca : [ca, ...rootCertificates].join("\n") }),
      onRedirect: (location) => Object.assign(received, { location }),
      onBytes: (bytes, headers) =>
        Object.assign(received, { bytes, challenge: String(headers["www-authenticate"] ?? "") }),
    };
    const sender = typeof as === "object" ? withAuthorization(authenticator, token) : as === "bot" && authenticator;
    const result = await (sender ? callAuthenticated(sender, url, { ...options, isRead: true }) : call(url, options));
    if (received.location !== null) return { ...received, status: 302, refusal: null };
    if (result.kind !== "answer") return this.unreachable(result.why, result.cause);
    if (result.status < 400) return { ...received, status: result.status, refusal: null };
    const text = withoutSecrets(this.#redact(result.text), token === null ? [] : [token]);
    // Only the configured server's own error text is shown, because a redirect may point anywhere.
    const message = url.origin === this.base.origin ? serverErrorMessage(tryJson(text) ?? null, text) : "";
    return { ...received, status: result.status, refusal: this.#statusRefusal({ ...result, message }).refusal };
  }

  /** The URL of one of the system's web pages, for links; null if the configured path holds a secret. */
  page(path: string, base = this.#settings.base): string | null {
    const { pathname } = new URL(base);
    // A `URL` escapes its path, and a secret is known as it was written.
    const paths = [pathname, base.replace(/^[^/]*\/\/[^/]*/, "")];
    const isSecret = this.#settings.secrets?.some((secret) => paths.some((form) => form.includes(secret))) === true;
    return isSecret ? null : `${base.replace(/\/+$/, "")}${path}`;
  }

  /** The same server with a short-lived token, which is redacted like a configured one. */
  withToken(token: string): JsonApi {
    const { headers, secrets = [] } = this.#settings;
    return new JsonApi({
      ...this.#settings,
      headers: { ...headers, authorization: `Bearer ${token}` },
      secrets: [...secrets, token],
    });
  }

  /** The same server with another authenticator, which may build on the configured one. */
  withAuthenticator(make: (configured: Authenticator | undefined) => Authenticator): JsonApi {
    return new JsonApi({ ...this.#settings, authenticator: make(this.#settings.authenticator) });
  }

  /** The same server for calls with secret values. It may repeat one in part or encoded, so `send` quotes no error. */
  forSecretValues(): JsonApi {
    return new JsonApi({ ...this.#settings, sendsSecrets: true });
  }

  get sendsSecrets(): boolean {
    return this.#settings.sendsSecrets === true;
  }

  /** The same server with further headers on every call. */
  withHeaders(headers: Readonly<Record<string, string>>): JsonApi {
    return new JsonApi({ ...this.#settings, headers: { ...this.#settings.headers, ...headers } });
  }

  /** Returns the last 4 MB of a text. One redirect is followed, under the same address rules and without headers or credentials. */
  async download(path: string): Promise<string | Refusal> {
    const { base, headers, privateAddresses, ca } = this.#settings;
    const options = {
      method: "GET",
      maxBytes,
      timeoutMs,
      privateAddresses,
      keepsEnd: true,
      ...(ca === undefined ? {} : { ca }),
    } as const;
    const url = new URL(`${base.replace(/\/+$/, "")}${path}`);
    const locations: string[] = [];
    const first = await this.#call(url, { ...options, headers, isRead: true, onRedirect: (to) => locations.push(to) });
    const next = locations[0] === undefined ? null : URL.parse(locations[0], url.href);
    const result = next?.protocol === url.protocol ? await call(next, { ...options, headers: {} }) : first;
    if (result.kind !== "answer") return this.unreachable(result.why, result.cause);
    return result.status === 200 ? this.#redact(result.text) : this.message(`it answered ${result.status}`);
  }

  /**
   * Returns an answer for a status below 300 or 404. Other statuses become a refusal, or `unknown` for a write with
   * 5xx.
   */
  async send(request: JsonRequest): Promise<JsonAnswer> {
    const { base, system, privateAddresses, ca } = this.#settings;
    const headers = { ...this.#settings.headers, ...request.headers };
    const isRead = request.isRead ?? request.method === "GET";
    const url = new URL(request.path === "" ? base : `${base.replace(/\/+$/, "")}${request.path}`);
    for (const [name, values] of Object.entries(request.query ?? {}))
      for (const value of [values].flat()) url.searchParams.append(name, value);
    const result = await this.#call(url, {
      isRead,
      method: request.method,
      maxBytes: request.maxBytes ?? maxBytes,
      timeoutMs: request.timeoutMs ?? timeoutMs,
      privateAddresses,
      headers: request.body === undefined ? headers : { "content-type": "application/json", ...headers },
      ...(ca === undefined ? {} : { ca }),
      ...(request.body === undefined ? {} : { body: JSON.stringify(request.body) }),
      ...(request.signal === undefined ? {} : { signal: request.signal }),
      ...(request.onEtag === undefined ? {} : { onEtag: request.onEtag }),
      onAnswer: request.onAnswer,
    });
    if (result.kind === "failed") return this.#unreachableAnswer(result);
    if (result.kind === "unanswered")
      return isRead ? this.#unreachableAnswer(result) : { kind: "unknown", says: `${system}: ${result.why}` };
    const text = this.#redact(result.text);
    const read = await readLargeJson(text, jsonLimits.outsideSystem);
    const body = read.kind === "json" ? read.value : null;
    const { status } = result;
    // For a write or an error, the status is enough. Plain text can contain any brackets.
    if (read.kind === "over-limit" && isRead && status < 300 && /^\s*[[{]/.test(text))
      return this.#overLimitAnswer(read);
    // A server that failed halfway may still have made the change.
    if (status >= 500 && !isRead) return { kind: "unknown", says: `${system} answered ${status}`, status, text };
    if (status < 300 || status === 404) return { kind: "answer", status, body, text };
    const message = this.sendsSecrets ? wordsLeftOut : serverErrorMessage(body, text);
    return { kind: "refused", text, ...this.#statusRefusal({ ...result, message }) };
  }

  /** A read whose answer must be a JSON object; null for 404. */
  async read(
    path: string,
    request: Pick<JsonRequest, "query" | "headers" | "signal"> = {},
  ): Promise<Json | null | Refusal> {
    const answer = await this.send({ method: "GET", path, ...request });
    if (answer.kind !== "answer")
      return answer.kind === "refused" ? answer.refusal : this.unreachable("it did not answer");
    if (answer.status === 404) return null;
    return isJsonObject(answer.body) || Array.isArray(answer.body) ? answer.body : this.notUnderstood();
  }

  /** The refusal for something that does not exist, or is hidden from the bot's credential. */
  hasNo(what: string): Refusal {
    const { system } = this.#settings;
    const hint = "Ask whoever runs it whether it was renamed, and whether the bot's credential may see it.";
    return refuse("no-such-role", `${system} shows no ${what}.`, hint);
  }

  /** The refusal for a team or group that the configuration does not list. Nobody is ever added to one. */
  notNamed(what: string, listed: readonly string[]): Refusal {
    const { system } = this.#settings;
    const hint = `The configuration lists ${listed.join(", ") || "nothing"}.`;
    return refuse("no-such-role", `The configuration gives no ${what} of ${system}.`, hint);
  }

  unreachable(why: string, cause?: RefusalCause): Refusal {
    const { system } = this.#settings;
    const permanentHint = cause && permanentHints[cause];
    const hint = permanentHint ?? "Nothing was done. Try again in a moment.";
    return {
      ...refuse("target-unreachable", `${system} cannot be asked: ${why}.`, hint),
      isRetryable: permanentHint === undefined,
      ...(cause && { cause }),
    };
  }

  notUnderstood(): Refusal {
    return this.unreachable("its answer is not understood", "wrong-api");
  }

  lacksApi(why: string): Refusal {
    return withCause("wrong-api", this.message(why));
  }

  message(why: string): Refusal {
    const { system } = this.#settings;
    return refuse("target-refuses", `${system} says no: ${why}.`, "Ask whoever runs it.");
  }

  #call(url: URL, options: CallOptions & { readonly isRead: boolean }): Promise<CallResult> {
    const { authenticator } = this.#settings;
    return authenticator === undefined ? call(url, options) : callAuthenticated(authenticator, url, options);
  }

  /** A header may hold an address, in which a secret is percent-encoded. */
  redactHeader(value: string): string {
    return withoutSecrets(
      value,
      this.#secrets().flatMap((secret) => [secret, encodeURIComponent(secret)]),
    );
  }

  #redact(text: string): string {
    return withoutSecrets(text, this.#secrets());
  }

  /** The longest first, because one secret may contain another. */
  #secrets(): readonly string[] {
    const { secrets = [], authenticator } = this.#settings;
    return [...secrets, ...(authenticator?.secrets() ?? [])].toSorted((a, b) => b.length - a.length);
  }

  #unreachableAnswer({ why, cause }: CallFailure): JsonAnswer {
    return { kind: "refused", refusal: this.unreachable(why, cause), why };
  }

  /** Asking for fewer items helps against too many values, but not deep nesting. */
  #overLimitAnswer({ problem, limit }: JsonProblem): JsonAnswer {
    if (limit === "values")
      return this.#unreachableAnswer({ why: `${tooLarge} the bot reads: it ${problem}`, cause: "answer-too-large" });
    const why = `its answer ${problem}`;
    return { kind: "refused", refusal: withHint(tooLargeHint, { ...this.unreachable(why), isRetryable: false }), why };
  }

  #statusRefusal({ status, retryAfter, message }: { status: number; retryAfter: string; message: string }) {
    const rejected = (why: string) => ({ refusal: this.message(why), why, status, says: message });
    const unavailable = (why: string) => ({ refusal: this.unreachable(why), why, status, says: message });
    // Loki, Mimir, Cortex and Tempo give this error when they get no X-Scope-OrgID (grafana/dskit, user/id.go).
    if (/\bno org id\b/.test(message)) {
      const refused = rejected("it wants a tenant");
      const hint = "The admin of the bot names it in the configuration, as tenant.";
      return { ...refused, refusal: withHint(hint, refused.refusal) };
    }
    if (status === 401) return rejected("it does not accept the bot's credential");
    if (status === 429 || (status === 403 && retryAfter !== "")) {
      const limited = unavailable(`it is asked too often${retryAfter === "" ? "" : `, try again in ${retryAfter} s`}`);
      if (!/^\d+$/.test(retryAfter)) return limited;
      const waitMs = Number(retryAfter) * 1_000;
      return { ...limited, refusal: withDetail({ kind: "retry-after", waitMs }, limited.refusal) };
    }
    if (status === 403) return rejected("the bot's credential has no right to do this");
    return (status >= 500 ? unavailable : rejected)(`it answered ${status}${message === "" ? "" : ` (${message})`}`);
  }
}

/** A server may repeat what it was sent; in JSON a slash may be written as `\/`. */
function withoutSecrets(text: string, secrets: readonly string[]): string {
  const forms = secrets.flatMap((secret) => {
    const inJson = JSON.stringify(secret).slice(1, -1);
    return [secret, inJson, inJson.replaceAll("/", "\\/")];
  });
  return forms.reduce((clean, form) => clean.replaceAll(form, "[redacted]"), text);
}

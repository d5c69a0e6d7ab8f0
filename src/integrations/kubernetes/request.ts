// Sends HTTP requests to the Kubernetes API server, with a deadline, credentials and the user agent.

import { StringDecoder } from "node:string_decoder";
import type { Dispatcher } from "undici";
import type { Json } from "../../core/json/json.ts";
import { type JsonLimits, jsonLimits, tryJson } from "../../core/json/read-json.ts";
import { readLargeJson } from "../../core/json/read-large-json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Refusal } from "../../core/refusal.ts";
import { CredentialError } from "../cloud/index.ts";
import { ProxyError } from "../https/proxy.ts";
import type { Answer } from "./answer.ts";
import type { Connection } from "./connect.ts";
import type { Headers } from "./impersonate.ts";
import { KnownSpecs } from "./known-specs.ts";
import { redactAnswerReports, redactReports } from "./reported-texts.ts";
import { retryAfterMs } from "./retry-after.ts";
import type { Upgraded } from "./upgrade.ts";

export interface ApiRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly accept?: string;
  readonly contentType?: string;
  readonly body?: string;
  readonly headers?: Headers;
  /** The protocol that `upgrade` asks for. */
  readonly upgrade?: "websocket" | "SPDY/3.1";
  readonly requestId?: string;
  /** Called after a plugin or a cloud gave the credential, which can take seconds. False keeps the call from being sent. */
  readonly mayStillSend?: () => Promise<boolean>;
  /** Covers the headers of a stream, or the whole of a response. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
  /** Default: `jsonLimits.cluster`, and any depth for tables and metadata. */
  readonly limits?: JsonLimits;
}

export interface Stream {
  readonly kind: "stream";
  readonly status: number;
  header(name: string): string;
  readonly chunks: AsyncIterable<Uint8Array>;
  cancel(): void;
}

/** No answer came. `mayHaveLanded` is false only when the call was surely never sent. */
export interface NoAnswer {
  readonly kind: "no-answer";
  readonly mayHaveLanded: boolean;
  readonly message: string;
  /** An answer came and was not read. `message` completes "Its answer …". */
  readonly isOverLimit?: true;
  /** The exec plugin or the cloud gave no credential, so nothing was sent. */
  readonly lacksCredential?: true;
  /** The bot itself kept the call from being sent, for this reason. */
  readonly refusal?: Refusal;
}

/** Set just before the call is handed to the connection. */
interface SendState {
  begun: boolean;
  /** Set while the call waits for a plugin or a cloud. */
  waitsFor: string | null;
}

interface Dispatched {
  readonly data: Dispatcher.ResponseData;
  readonly isWorthRetrying: boolean;
}

/** The largest object is some 3 MB. An answer takes several times its size while it is read. */
export const maxAnswerBytes = 48 * 2 ** 20;

/** Errors of the connection itself, before a byte of the call could leave. */
const connectErrors =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT|CERT_|UNABLE_TO_|DEPTH_ZERO|SELF_SIGNED|ERR_TLS_|UND_ERR_SOCKS5)/;

const brokenConnection = /^(ECONNRESET|EPIPE|UND_ERR_SOCKET)$/;

/** Long enough for one command, which may plan several ways. */
const silentForMs = 30_000;

class NotSent extends Error {}

export class ClusterHttp {
  readonly specs = new KnownSpecs();
  readonly #connection: Connection;
  readonly #clock: Clock;
  readonly #version: string;
  #timedOutAt: number | null = null;

  constructor(connection: Connection, clock: Clock, version: string) {
    this.#connection = connection;
    this.#clock = clock;
    this.#version = version;
  }

  /** Whether the last call was just now, and waited in vain for an answer. */
  isSilent(): boolean {
    return this.#timedOutAt !== null && Math.abs(this.#clock.now() - this.#timedOutAt) < silentForMs;
  }

  /**
   * Returns the whole response, whatever its status. Never throws for network or server errors.
   * A GET whose connection broke is sent once more, since a server may close an idle connection just as it is reused. A
   * throttled call had no effect, and is retried within the deadline unless it has a `requestId`. After a 401, a
   * call that is no change is sent once more with a new credential. Nothing else is ever sent twice.
   */
  async send(request: ApiRequest): Promise<Answer | NoAnswer> {
    const until = this.#clock.now() + request.deadlineMs;
    for (let remainingMs = request.deadlineMs; ; remainingMs = until - this.#clock.now()) {
      const answer = await this.#sendWithRetries({ ...request, deadlineMs: remainingMs });
      const now = this.#clock.now();
      if (answer.kind === "answer") this.#timedOutAt = null;
      else if (until - now < request.deadlineMs / 2) this.#timedOutAt = now;
      const waitMs = answer.kind === "answer" ? retryDelayMs(request, answer) : null;
      if (waitMs === null || this.#clock.now() + waitMs >= until || request.signal?.aborted === true) return answer;
      await this.#clock.wait(waitMs, request.signal);
    }
  }

  async #sendWithRetries(request: ApiRequest): Promise<Answer | NoAnswer> {
    const answer = await this.#sendOnce(request);
    const mayRetry = request.method === "GET" && request.signal?.aborted !== true;
    if (answer.kind === "answer" || !mayRetry || !brokenConnection.test(answer.message)) return answer;
    return await this.#sendOnce(request);
  }

  async #sendOnce(request: ApiRequest): Promise<Answer | NoAnswer> {
    return await this.#withTimeout(request, async (signal, sendState): Promise<Answer | NoAnswer> => {
      const { data, isWorthRetrying } = await this.#dispatch(request, signal, sendState);
      const text = await readStreamText(data.body);
      if (text === null) return overLimit(`is larger than ${maxAnswerBytes / 2 ** 20} MiB`);
      const read = await readLargeJson(text, jsonLimitsFor(request), { reviver: reviverFor(text) });
      if (read.kind === "over-limit") return overLimit(read.problem);
      const body = read.kind === "json" ? read.value : undefined;
      // The answer to a dry run holds what a requester wrote, which must not decide what others see.
      await redactAnswerReports(body, request.method === "GET" ? this.specs : undefined);
      return {
        kind: "answer",
        status: data.statusCode,
        header: headerReader(data),
        text,
        body,
        ...(isWorthRetrying && { isWorthRetrying }),
      };
    });
  }

  /** Returns the status and headers, and streams the body. The deadline covers only the headers. */
  async open(request: ApiRequest): Promise<Stream | NoAnswer> {
    const stop = new AbortController();
    const signal = request.signal === undefined ? stop.signal : AbortSignal.any([stop.signal, request.signal]);
    return await this.#withTimeout({ ...request, signal }, async (until, sendState) => {
      const headersAbort = new AbortController();
      const abort = () => headersAbort.abort();
      until.addEventListener("abort", abort, { once: true });
      const { data } = await this.#dispatch(request, AbortSignal.any([headersAbort.signal, signal]), sendState);
      until.removeEventListener("abort", abort);
      // A dropped socket must end the reading, not the process.
      data.body.on("error", () => undefined);
      return {
        kind: "stream",
        status: data.statusCode,
        header: headerReader(data),
        chunks: data.body,
        cancel: () => stop.abort(),
      };
    });
  }

  /** Asks to switch the connection to another protocol. This is sent once, also after a 401, a 429 or a redirect. */
  async upgrade(request: ApiRequest): Promise<Upgraded | Answer | NoAnswer> {
    const { sendUpgrade } = await import("./upgrade.ts");
    return await this.#withTimeout(request, async (signal, sendState) => {
      const { authorized, options } = await this.#prepare(request, signal, sendState);
      const answer = await sendUpgrade(
        authorized.dispatcher(),
        { ...options, upgrade: request.upgrade ?? null },
        signal,
      );
      if (answer.kind === "answer" && answer.status === 401) authorized.reject();
      if (answer.kind === "answer") redactReports(answer.body);
      return answer;
    });
  }

  async #withTimeout<T>(
    request: ApiRequest,
    work: (signal: AbortSignal, sendState: SendState) => Promise<T>,
  ): Promise<T | NoAnswer> {
    const sendState: SendState = { begun: false, waitsFor: null };
    const timeout = new AbortController();
    const finished = new AbortController();
    void this.#clock.wait(request.deadlineMs, finished.signal).then(() => {
      if (!finished.signal.aborted) timeout.abort();
    });
    try {
      return await work(
        request.signal === undefined ? timeout.signal : AbortSignal.any([timeout.signal, request.signal]),
        sendState,
      );
    } catch (error) {
      if (error instanceof CredentialError) return noCredential(error.message);
      if (error instanceof NotSent) return { kind: "no-answer", mayHaveLanded: false, message: "it was not sent" };
      if (error instanceof ProxyError) return { kind: "no-answer", mayHaveLanded: false, message: error.message };
      if (timeout.signal.aborted && sendState.waitsFor !== null)
        return noCredential(`${sendState.waitsFor} gave none within ${request.deadlineMs} ms`);
      if (timeout.signal.aborted)
        return {
          kind: "no-answer",
          mayHaveLanded: sendState.begun,
          message: `no answer within ${request.deadlineMs} ms`,
        };
      const code = errorCode(error);
      return { kind: "no-answer", mayHaveLanded: sendState.begun && !connectErrors.test(code), message: code };
    } finally {
      // Without a given reason, `abort` would create an Error each time.
      finished.abort("over");
    }
  }

  async #dispatch(request: ApiRequest, signal: AbortSignal, sendState: SendState): Promise<Dispatched> {
    const first = await this.#dispatchOnce(request, signal, sendState);
    // A change is not retried here: its caller must check again whether it may still be made.
    if (!first.isWorthRetrying || (request.method !== "GET" && request.requestId !== undefined)) return first;
    await first.data.body.dump();
    sendState.begun = false;
    return await this.#dispatchOnce(request, signal, sendState);
  }

  async #dispatchOnce(request: ApiRequest, signal: AbortSignal, sendState: SendState): Promise<Dispatched> {
    const { authorized, options } = await this.#prepare(request, signal, sendState);
    const data = await authorized.dispatcher().request({ ...options, signal });
    return { data, isWorthRetrying: data.statusCode === 401 && authorized.reject() };
  }

  /** Gets the credential and builds the call. From its return on, the call counts as sent. */
  async #prepare(request: ApiRequest, signal: AbortSignal, sendState: SendState) {
    sendState.waitsFor = this.#connection.signsInBy;
    const authorizing = this.#connection.authorize();
    const authorized = await (sendState.waitsFor === null ? authorizing : untilAborted(authorizing, signal));
    sendState.waitsFor = null;
    if (this.#connection.signsInBy !== null && (await request.mayStillSend?.()) === false) throw new NotSent();
    const query = new URLSearchParams(request.query).toString();
    const suffix = request.requestId === undefined ? "" : ` (request/${request.requestId})`;
    const headers: Record<string, string | string[]> = {
      ...authorized.headers,
      accept: request.accept ?? "application/json",
      "user-agent": `countersign/${this.#version}${suffix}`,
    };
    if (request.contentType !== undefined) headers["content-type"] = request.contentType;
    for (const [name, value] of Object.entries(request.headers ?? {}))
      headers[name] = typeof value === "string" ? value : [...value];
    signal.throwIfAborted();
    sendState.begun = true;
    const options = {
      origin: this.#connection.origin,
      path: `${this.#connection.prefix}${request.path}${query === "" ? "" : `?${query}`}`,
      method: request.method,
      headers,
      body: request.body ?? null,
      // The bot's clock enforces deadlines, because undici's own would end a quiet watch.
      headersTimeout: 0,
      bodyTimeout: 0,
    };
    return { authorized, options };
  }
}

/** Stops waiting when the signal aborts. The work continues, since other calls may be waiting for it. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}

const noCredential = (message: string): NoAnswer => ({
  kind: "no-answer",
  mayHaveLanded: false,
  message,
  lacksCredential: true,
});

/** How long a change that had no effect waits until it is checked and sent again; null if it is not sent again. */
export function resendDelayMs(path: string, answer: Answer): number | null {
  return answer.isWorthRetrying === true ? 0 : throttleDelayMs(path, answer);
}

function retryDelayMs({ path, requestId }: ApiRequest, answer: Answer): number | null {
  // A change is not retried here: its caller must check after the wait whether it may still be made.
  return requestId === undefined ? throttleDelayMs(path, answer) : null;
}

/**
 * Returns how long to wait after a throttled call, or null if it was not throttled
 * (kubernetes.io/docs/concepts/cluster-administration/flow-control). For an eviction, 429 means that a disruption
 * budget forbids it.
 */
function throttleDelayMs(path: string, answer: Answer): number | null {
  if (answer.status !== 429 || path.endsWith("/eviction")) return null;
  return Math.max(retryAfterMs(answer) ?? 0, 100);
}

const overLimit = (message: string): NoAnswer => ({
  kind: "no-answer",
  mayHaveLanded: true,
  message,
  isOverLimit: true,
});

/** The `managedFields` in metadata are as deep as their object. */
const jsonLimitsFor = ({ limits, accept = "" }: ApiRequest): JsonLimits =>
  limits ?? (accept.includes(";as=") ? jsonLimits.clusterAnyDepth : jsonLimits.cluster);

/** Reads a stream as text. Returns null if it is larger than `maxAnswerBytes`. */
export async function readStreamText(chunks: AsyncIterable<Uint8Array>): Promise<string | null> {
  // Decode each chunk as it arrives, so that the bytes need not be kept.
  const decoder = new StringDecoder();
  let [text, size] = ["", 0];
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > maxAnswerBytes) return null;
    text += decoder.write(chunk);
  }
  return text + decoder.end();
}

const longInteger = /[[:,]\s*-?\d{16}/;

/** Parses JSON. Integers that JavaScript would round, such as 64-bit ids, become strings with the server's digits. */
export function parseClusterJson(text: string, limits: JsonLimits = jsonLimits.usual): Json | undefined {
  return tryJson(text, limits, reviverFor(text));
}

/** For what the API server sends in a stream. A manifest that is sent to it must stay exact. */
export function parseClusterAnswer(
  text: string,
  limits: JsonLimits = jsonLimits.usual,
  specs?: KnownSpecs,
): Json | undefined {
  const value = parseClusterJson(text, limits);
  redactReports(value, specs);
  return value;
}

const reviverFor = (text: string) => (longInteger.test(text) ? keepDigits : undefined);

function keepDigits(_key: string, value: unknown, context?: { readonly source?: string }): unknown {
  const { source = "" } = context ?? {};
  return typeof value === "number" && /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? source : value;
}

function headerReader(data: Dispatcher.ResponseData): (name: string) => string {
  return (name) => {
    const value = data.headers[name];
    return Array.isArray(value) ? value.join(", ") : (value ?? "");
  };
}

/** Returns only the code, because an SDK's message may quote what was sent. */
function errorCode(error: unknown): string {
  const code = (error as { readonly code?: unknown } | null)?.code;
  if (typeof code === "string" && code !== "") return code;
  return error instanceof Error ? error.name : "unknown error";
}

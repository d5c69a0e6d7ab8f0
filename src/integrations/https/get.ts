// Makes one HTTP call to a configured URL, without following redirects.
// Private networks and plain http are refused unless the configuration allows them.

import { isIP } from "node:net";
import { type Dispatcher, request } from "undici";
import { readBytes } from "../../core/http/read-bytes.ts";
import type { RefusalCause } from "../../core/refusal.ts";
import { type AddressRules, checkIpAddress } from "./addresses.ts";
import { openDispatcher, ProxyError } from "./proxy.ts";
import { proxyFor } from "./proxy-variables.ts";
import { AddressRefused, guardedLookup, resolveTunnelTarget } from "./resolve.ts";
import { urlHost } from "./tunnel.ts";

/** A client certificate and its key (PEM). */
export interface ClientCertificate {
  readonly cert: string;
  readonly key: string;
}

export interface GetOptions {
  readonly headers: Readonly<Record<string, string>>;
  readonly maxBytes: number;
  /** Covers the DNS lookup, the connection and the whole response. */
  readonly timeoutMs: number;
  /** Whether the host may be in a private network. */
  readonly privateAddresses: boolean;
  /** Certificates (PEM) to trust in place of the usual ones. */
  readonly ca?: string;
  readonly clientCertificate?: ClientCertificate;
}

export interface CallFailure {
  /** It names no part of the address, which may be secret. */
  readonly why: string;
  readonly cause?: RefusalCause | undefined;
  /** The same call may work in a moment. */
  readonly isTransient?: boolean;
}

export type GetResult =
  | { readonly kind: "answer"; readonly status: number; readonly retryAfter: string; readonly text: string }
  | ({ readonly kind: "failed" } & CallFailure);

export interface CallOptions extends GetOptions {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: string;
  /** Aborts the call before its own timeout, for calls that share a deadline. */
  readonly signal?: AbortSignal;
  /** Receives the target of a redirect. The call still fails. */
  readonly onRedirect?: (location: string) => void;
  /** Receives the ETag, or "". With it, a 304 is an answer and no redirect. */
  readonly onEtag?: (etag: string) => void;
  /** An answer over `maxBytes` loses its start instead of failing. */
  readonly keepsEnd?: true;
  /** Receives the answer's bytes and headers. `text` is then empty unless the status is an error. */
  readonly onBytes?: (bytes: Buffer, headers: Dispatcher.ResponseData["headers"]) => void;
  /** Like `onBytes`, and leaves `text` as it is. Neither value is redacted. */
  readonly onAnswer?: CallOptions["onBytes"];
}

/** The start of the reason for an oversized response. */
export const tooLarge = "its answer is larger than";

export type CallResult = GetResult | ({ readonly kind: "unanswered" } & CallFailure);

/** Never throws. Without a proxy the name is resolved once, and the connection uses that address. */
export async function get(url: URL, options: GetOptions): Promise<GetResult> {
  const result = await call(url, { ...options, method: "GET" });
  return result.kind === "unanswered" ? { ...result, kind: "failed" } : result;
}

/**
 * Never throws and never retries.
 * `failed`: the call certainly had no effect, because it was never sent or was turned away.
 * `unanswered`: it was sent, and its outcome is unknown.
 */
export async function call(url: URL, options: CallOptions): Promise<CallResult> {
  const { method, body: requestBody, headers: requestHeaders, signal } = options;
  const why = signal?.aborted === true ? "there was no time left to call it" : checkUrl(url, options);
  if (why !== null) return { kind: "failed", why };
  const timeout = AbortSignal.timeout(options.timeoutMs);
  const deadline = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
  let agent: Dispatcher | undefined;
  let wasConnected = false;
  try {
    agent = await createDispatcher(url, options, deadline);
    agent.once("connect", () => {
      wasConnected = true;
    });
    const { statusCode, headers, body } = await request(url, {
      dispatcher: agent,
      method,
      headers: { ...requestHeaders },
      ...(requestBody === undefined ? {} : { body: requestBody }),
      signal: deadline,
    });
    options.onEtag?.(String(headers.etag ?? ""));
    if (statusCode === 304 && options.onEtag) return { kind: "answer", status: 304, retryAfter: "", text: "" };
    if (statusCode >= 300 && statusCode < 400) {
      if (typeof headers.location === "string") options.onRedirect?.(headers.location);
      return { kind: "failed", why: "it answered with a redirect, which is not followed", cause: "redirect" };
    }
    const read = await (options.keepsEnd ? readTail : readBytes)(body, options.maxBytes);
    if (read === null)
      return { kind: "unanswered", why: `${tooLarge} ${options.maxBytes} bytes`, cause: "answer-too-large" };
    if (typeof read !== "string") for (const receive of [options.onBytes, options.onAnswer]) receive?.(read, headers);
    const text = options.onBytes !== undefined && statusCode < 300 ? "" : read.toString();
    return { kind: "answer", status: statusCode, retryAfter: String(headers["retry-after"] ?? ""), text };
  } catch (error) {
    const isUnsent = !wasConnected || certificateRefused.test(errorCode(error));
    const failure = { kind: isUnsent ? "failed" : "unanswered", ...toFailure(error) } as const;
    // The server may never have heard of the call, so the proxy is named.
    const proxy = agent !== undefined && !wasConnected && deadline.aborted ? proxyFor(url) : null;
    if (proxy === null) return failure;
    return { ...failure, why: `it did not connect in time through the proxy ${proxy.origin} of ${proxy.source}` };
  } finally {
    await agent?.destroy();
  }
}

async function createDispatcher(url: URL, options: CallOptions, signal: AbortSignal): Promise<Dispatcher> {
  const { ca, clientCertificate } = options;
  const rules = addressRules(url, options);
  const proxy = proxyFor(url);
  return openDispatcher({
    proxy,
    ...(proxy === null ? {} : { tunnelTo: await resolveTunnelTarget(url, rules, signal) }),
    // The socket gets the signal too, because undici heeds a request's signal only after the handshake.
    connect: { signal, lookup: guardedLookup(rules), ...(ca === undefined ? {} : { ca }), ...clientCertificate },
  });
}

/** In TLS 1.3 a server rejects a client's certificate only after the client has begun to send. It reads none of that data. */
const certificateRefused = /^ERR_SSL_.*_ALERT_(.*CERTIFICATE|UNKNOWN_CA)/;

const errorCode = (error: unknown): string => String((error as NodeJS.ErrnoException | null)?.code ?? "");

/** Plain http is allowed only if the configuration allows a private network, and only into that network. */
function addressRules(url: URL, { privateAddresses }: GetOptions): AddressRules {
  return { privateAddresses, onlyPrivate: url.protocol === "http:" };
}

/** A literal IP address skips the DNS lookup, so it is checked here. */
function checkUrl(url: URL, options: GetOptions): string | null {
  if (url.protocol !== "https:" && !(url.protocol === "http:" && options.privateAddresses))
    return "its address does not begin with https";
  if (url.username !== "" || url.password !== "") return "its address holds a password";
  const host = urlHost(url);
  return isIP(host) === 0 ? null : checkIpAddress(host, addressRules(url, options));
}

async function readTail(body: AsyncIterable<Uint8Array>, maxBytes: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  let isCut = false;
  for await (const chunk of body) {
    chunks.push(chunk);
    size += chunk.byteLength;
    isCut ||= size > maxBytes;
    while (size > maxBytes) size -= chunks.shift()?.byteLength ?? size;
  }
  const text = Buffer.concat(chunks).toString("utf8");
  // Half a line may hold half a secret, which redaction would miss.
  return isCut ? text.replace(/^[^\n]*\n?/, "") : text;
}

/** The statuses come from a proxy. An unknown name or a wrong certificate is permanent. */
const transientCodes = /^(?:ECONN\w+|EPIPE|ETIMEDOUT|EAI_AGAIN|E\w+UNREACH|UND_ERR_\w+|50[234])$/;

/** Reports only the kind of error, because its own message may hold the whole address. */
function toFailure(error: unknown): CallFailure {
  if (!(error instanceof Error)) return { why: "it did not answer" };
  if (error instanceof ProxyError && error.failure !== undefined)
    return { why: error.message, cause: "no-answer", isTransient: transientCodes.test(error.failure) };
  if (error instanceof AddressRefused || error instanceof ProxyError) return { why: error.message };
  if (error.name === "TimeoutError" || error.name === "AbortError")
    return { why: "it did not answer in time", cause: "no-answer", isTransient: true };
  const code = errorCode(error);
  if (certificateRefused.test(code)) return { why: "it wants a client certificate that it trusts" };
  const why = /^[A-Z_]{3,60}$/.test(code) ? `it is unreachable (${code})` : "it is unreachable";
  return { why, cause: "no-answer", isTransient: transientCodes.test(code) };
}

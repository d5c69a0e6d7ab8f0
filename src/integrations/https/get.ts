// Makes one HTTP call to a configured URL, without following redirects.
// Private networks and plain http are refused unless the configuration allows them.
import { type LookupAddress, type LookupOptions, lookup } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { Agent, request } from "undici";
import { type AddressRules, checkIpAddress } from "./addresses.ts";

export interface GetOptions {
  readonly headers: Readonly<Record<string, string>>;
  readonly maxBytes: number;
  /** Covers the DNS lookup, the connection and the whole response. */
  readonly timeoutMs: number;
  /** Whether the host may be in a private network. */
  readonly privateAddresses: boolean;
  /** Certificates (PEM) to trust in place of the usual ones. */
  readonly ca?: string;
}

export type GetResult =
  | { readonly kind: "answer"; readonly status: number; readonly retryAfter: string; readonly text: string }
  /** `why` names no part of the address: it may be secret. */
  | { readonly kind: "failed"; readonly why: string };

export interface CallOptions extends GetOptions {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: string;
  /** Aborts the call before its own timeout, for calls that share a deadline. */
  readonly signal?: AbortSignal;
  /** Receives the target of a redirect. The call still fails. */
  readonly onRedirect?: (location: string) => void;
  /** An answer over `maxBytes` loses its start instead of failing. */
  readonly keepsEnd?: true;
}

/** The start of the reason for an oversized response. A caller that sees it may ask for fewer items. */
export const tooLarge = "its answer is larger than";

export const redirected = "it answered with a redirect, which is not followed";

export type CallResult = GetResult | { readonly kind: "unanswered"; readonly why: string };

/** Never throws. The name is resolved once, and what it resolves to is what is connected to. */
export async function get(url: URL, getting: GetOptions): Promise<GetResult> {
  const called = await call(url, { ...getting, method: "GET" });
  return called.kind === "unanswered" ? failed(called.why) : called;
}

/**
 * Never throws and never retries.
 * `failed`: the call certainly had no effect, because it was never sent or was turned away.
 * `unanswered`: it was sent, and its outcome is unknown.
 */
export async function call(url: URL, calling: CallOptions): Promise<CallResult> {
  const { method, body: sent, headers: given, signal, ca } = calling;
  const why = signal?.aborted === true ? "there was no time left to call it" : checkUrl(url, calling);
  if (why !== null) return { kind: "failed", why };
  const time = AbortSignal.timeout(calling.timeoutMs);
  const over = signal === undefined ? time : AbortSignal.any([signal, time]);
  // The socket gets the signal too: undici heeds a request's own only after the handshake.
  const agent = new Agent({
    connect: { signal: over, lookup: guardedLookup(allowedFor(url, calling)), ...(ca === undefined ? {} : { ca }) },
  });
  let wasConnected = false;
  agent.once("connect", () => {
    wasConnected = true;
  });
  try {
    const { statusCode, headers, body } = await request(url, {
      dispatcher: agent,
      method,
      headers: { ...given },
      ...(sent === undefined ? {} : { body: sent }),
      signal: over,
    });
    if (statusCode >= 300 && statusCode < 400) {
      if (typeof headers.location === "string") calling.onRedirect?.(headers.location);
      return failed(redirected);
    }
    const text = await (calling.keepsEnd ? endOf : textOf)(body, calling.maxBytes);
    if (text === null) return { kind: "unanswered", why: `${tooLarge} ${calling.maxBytes} bytes` };
    return { kind: "answer", status: statusCode, retryAfter: String(headers["retry-after"] ?? ""), text };
  } catch (error) {
    const isUnsent = wasNeverSent(error) || (over.aborted && !wasConnected);
    return isUnsent ? failed(formatFailure(error)) : { kind: "unanswered", why: formatFailure(error) };
  } finally {
    await agent.destroy();
  }
}

function failed(why: string): Extract<GetResult, { kind: "failed" }> {
  return { kind: "failed", why };
}

/** Errors of the connection itself, before a byte of the call could leave. */
const beforeSending =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT|CERT_|UNABLE_TO_|DEPTH_ZERO|SELF_SIGNED|ERR_TLS_)/;

function wasNeverSent(error: unknown): boolean {
  if (error instanceof AddressRefused) return true;
  return error instanceof Error && beforeSending.test((error as NodeJS.ErrnoException).code ?? "");
}

/** Without TLS only where the configuration allows a private network, and only there. */
function allowedFor(url: URL, { privateAddresses }: GetOptions): AddressRules {
  return { privateAddresses, onlyPrivate: url.protocol === "http:" };
}

/** A literal IP address skips the DNS lookup, so it is checked here. */
function checkUrl(url: URL, getting: GetOptions): string | null {
  if (url.protocol !== "https:" && !(url.protocol === "http:" && getting.privateAddresses))
    return "its address does not begin with https";
  if (url.username !== "" || url.password !== "") return "its address holds a password";
  const host = url.hostname.replace(/^\[|\]$/g, "");
  return isIP(host) === 0 ? null : checkIpAddress(host, allowedFor(url, getting));
}

class AddressRefused extends Error {
  override readonly name = "AddressRefused";
}

/** Every address of the name must be allowed, because any of them may be used. */
function guardedLookup(allowed: AddressRules): LookupFunction {
  return (hostname: string, options: LookupOptions, done) => {
    lookup(hostname, { ...options, all: true }, (error: Error | null, found: LookupAddress[]) => {
      const why =
        error === null ? found.map((one) => checkIpAddress(one.address, allowed)).find((one) => one !== null) : null;
      if (why !== undefined && why !== null) return done(new AddressRefused(why), "", 0);
      const [first] = found ?? [];
      if (error !== null || first === undefined) return done(error ?? new Error("nothing found"), "", 0);
      if (options.all === true) done(null, found);
      else done(null, first.address, first.family);
    });
  };
}

async function textOf(body: AsyncIterable<Uint8Array>, maxBytes: number): Promise<string | null> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.byteLength;
    if (size > maxBytes) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

async function endOf(body: AsyncIterable<Uint8Array>, maxBytes: number): Promise<string> {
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

/** Reduced to its kind: an error's own message may hold the whole address. */
function formatFailure(error: unknown): string {
  if (!(error instanceof Error)) return "it did not answer";
  if (error instanceof AddressRefused) return error.message;
  if (error.name === "TimeoutError" || error.name === "AbortError") return "it did not answer in time";
  const code = (error as NodeJS.ErrnoException).code ?? "";
  return /^[A-Z_]{3,60}$/.test(code) ? `it is unreachable (${code})` : "it is unreachable";
}

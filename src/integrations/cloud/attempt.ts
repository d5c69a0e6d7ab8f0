// One attempt to get a credential from a vendor's library: its HTTP calls, its deadline, and an error without secrets.
import { Agent, request } from "undici";
import { type CallResult, call } from "../https/get.ts";
import { CredentialError } from "./renewing.ts";

interface CloudCall {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

interface CloudAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

export interface Calls {
  /** Goes through the proxy, if there is one, and never to a metadata address. */
  toTokenEndpoint(one: CloudCall): Promise<CloudAnswer>;
  /** Never goes through a proxy, which would see the token or answer with its own machine's. */
  toMetadataService(one: CloudCall): Promise<CloudAnswer>;
}

/** For the error: "no credentials from WHAT: reason. ADVICE". */
export interface Source {
  readonly what: string;
  readonly advice: string;
}

const deadlineMs = 15_000;
const metadataMs = 5_000;
const maxBytes = 256_000;

/** How long before its expiry a cloud's credential is renewed. Google's metadata server has a new token only then. */
export const renewEarlyMs = 3 * 60_000;

/** A library's error may quote keys and tokens, so its message is dropped. The reason comes from the last HTTP call. */
export async function attempt<T>({ what, advice }: Source, work: (calls: Calls) => Promise<T>): Promise<T> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), deadlineMs);
  const late = new Promise<never>((_, reject) => over.signal.addEventListener("abort", reject));
  let reason: string | null = null;
  const noted = async ({ host }: URL, send: Promise<CloudAnswer | string>): Promise<CloudAnswer> => {
    const answer = await send;
    if (typeof answer === "string") {
      reason = `the call to ${host} failed, ${answer}`;
      throw Object.assign(new Error(reason), { code: "ECONNREFUSED" });
    }
    reason = answer.status < 400 ? null : `${host} answered ${answer.status}${parseErrorCode(answer.text)}`;
    return answer;
  };
  const calls: Calls = {
    toTokenEndpoint: (one) => noted(one.url, callTokenEndpoint(one, over.signal)),
    toMetadataService: (one) => noted(one.url, callMetadataService(one, over.signal)),
  };
  try {
    return await Promise.race([work(calls), late]);
  } catch (error) {
    if (error instanceof CredentialError) throw error;
    const why = reason ?? (over.signal.aborted ? `no answer within ${deadlineMs / 1000} s` : localReason(error));
    throw new CredentialError(`no credentials from ${what}${why === null ? "" : `: ${why}`}. ${advice}`);
  } finally {
    clearTimeout(timer);
    over.abort();
  }
}

async function callTokenEndpoint(one: CloudCall, signal: AbortSignal): Promise<CloudAnswer | string> {
  const result: CallResult = await call(one.url, {
    method: one.method === "GET" ? "GET" : "POST",
    headers: plainHeaders(one),
    ...(one.body === "" ? {} : { body: one.body }),
    maxBytes,
    timeoutMs: deadlineMs,
    // A VPC endpoint has a private address.
    privateAddresses: true,
    signal,
  });
  if (result.kind !== "answer") return result.why;
  const type = result.text.trimStart().startsWith("{") ? "application/json" : "text/plain";
  return { status: result.status, headers: { "content-type": type }, text: result.text };
}

async function callMetadataService(one: CloudCall, over: AbortSignal): Promise<CloudAnswer | string> {
  const signal = AbortSignal.any([over, AbortSignal.timeout(metadataMs)]);
  const dispatcher = new Agent({ connect: { signal }, maxResponseSize: maxBytes });
  try {
    const sent = { method: one.method, headers: plainHeaders(one), body: one.body || null };
    const { statusCode, headers, body } = await request(one.url, { ...sent, dispatcher, signal });
    const texts = Object.entries(headers).map(([name, value]) => [name, String(value)]);
    return { status: statusCode, headers: Object.fromEntries(texts), text: await body.text() };
  } catch (error) {
    return signal.aborted ? "it did not answer in time" : `it is unreachable (${systemErrorCode(error) ?? "no code"})`;
  } finally {
    await dispatcher.destroy();
  }
}

/** Answers are not decompressed here, and undici sets the length and the connection's headers itself. */
function plainHeaders({ headers }: CloudCall): Record<string, string> {
  const dropped = /^(accept-encoding|content-length|connection|host)$/i;
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !dropped.test(name)));
}

/** Returns only the error code of Entra ID, STS or OAuth, because the description may quote the request. */
function parseErrorCode(text: string): string {
  const code =
    /\b(AADSTS\d{4,9})\b/.exec(text) ??
    /<Code>([A-Za-z]{1,40})<\/Code>/.exec(text) ??
    /"(?:error|status)":\s*"([A-Za-z_]{1,40})"/.exec(text);
  return code === null ? "" : ` (${code[1]})`;
}

function localReason(error: unknown): string | null {
  const code = systemErrorCode(error);
  if (code === null)
    return error instanceof SyntaxError || error instanceof TypeError
      ? `its library failed with a ${error.name}`
      : null;
  return /^(ENOENT|EACCES|EISDIR)$/.test(code) ? `a file can't be read (${code})` : `it failed with ${code}`;
}

/** Some libraries keep the code only in the message. */
function systemErrorCode(error: unknown): string | null {
  const text = error instanceof Error ? `${(error as NodeJS.ErrnoException).code} ${error.message}` : "";
  return (
    /\bE(NOENT|ACCES|ISDIR|CONNREFUSED|CONNRESET|NOTFOUND|TIMEDOUT|HOSTUNREACH|NETUNREACH)\b/.exec(text)?.[0] ?? null
  );
}

/** Returns a function that runs its tasks one at a time, for a library that has one HTTP client for the whole process. */
export function createSerialRunner(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work);
    last = next.catch(() => undefined);
    return next;
  };
}

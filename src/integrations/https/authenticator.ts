// Sends a call with a credential that changes over time: a token that is renewed, a signature, or rotating files.
import { type CallOptions, type CallResult, type ClientCertificate, call } from "./get.ts";

export interface Credential {
  /** The headers by lower-case name. They replace the call's own. */
  readonly headers: Readonly<Record<string, string>>;
  readonly clientCertificate?: ClientCertificate;
  /** Reports a 401. Returns whether the next credential may be another one. */
  readonly reject?: () => boolean;
}

export interface Authenticator {
  /** Never throws. `why` completes "it cannot be asked: …" and holds no secret. */
  credentialFor(url: URL, options: CallOptions): Promise<Credential | { readonly why: string }>;
  /** The latest tokens that it handed out, for redaction. */
  secrets(): readonly string[];
}

/**
 * Like `call`; the wait for the credential counts toward the timeout. After a 401 a read is sent once more with a new
 * token. A write is not, because each write is sent once.
 */
export async function callWith(
  authenticator: Authenticator,
  address: URL,
  { isRead, ...given }: CallOptions & { readonly isRead: boolean },
): Promise<CallResult> {
  const signal = AbortSignal.any([AbortSignal.timeout(given.timeoutMs), ...(given.signal ? [given.signal] : [])]);
  const options = { ...given, signal };
  // A signature covers a space as %20, and not every server reads a plus sign as a space before it compares.
  const url = Object.assign(new URL(address), { search: address.search.replaceAll("+", "%20") });
  const send = async (mayRepeat: boolean): Promise<CallResult> => {
    const got = signal.aborted ? late : await raceWithSignal(signal, authenticator.credentialFor(url, options));
    if ("why" in got) return { kind: "failed", why: got.why };
    const { headers, reject, ...certificate } = got;
    const called = await call(url, { ...options, ...certificate, headers: { ...options.headers, ...headers } });
    const mayDiffer = called.kind === "answer" && called.status === 401 && reject?.() === true;
    return mayDiffer && mayRepeat ? send(false) : called;
  };
  return send(isRead);
}

/** The same client certificate and further headers, with this bearer token or with no Authorization header. */
export function withAuthorization(authenticator: Authenticator | undefined, token: string | null): Authenticator {
  return {
    secrets: () => authenticator?.secrets() ?? [],
    async credentialFor(url, options) {
      const got: Credential | { readonly why: string } = (await authenticator?.credentialFor(url, options)) ?? {
        headers: {},
      };
      if ("why" in got) return got;
      const { authorization: _, ...headers } = got.headers;
      return {
        headers: token === null ? headers : { ...headers, authorization: `Bearer ${token}` },
        ...(got.clientCertificate && { clientCertificate: got.clientCertificate }),
      };
    },
  };
}

const late = { why: "the bot did not get its credential in time" } as const;

/** One caller's deadline must not end a renewal that others wait for. */
function raceWithSignal<T>(signal: AbortSignal, work: Promise<T>): Promise<T | typeof late> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => resolve(late);
    signal.addEventListener("abort", giveUp, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", giveUp));
  });
}

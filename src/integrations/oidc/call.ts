// Makes all HTTP calls to an identity provider: checked URLs, no redirects, a size limit and the configured CA.

import type { CustomFetch } from "openid-client";
import { request } from "undici";
import { checkJsonLimits, tryJson } from "../../core/json/read-json.ts";
import { openDispatcher, ProxyError } from "../https/proxy.ts";
import { addressProblem } from "./address.ts";
import type { ProviderSettings } from "./settings.ts";

/** A discovery document has about 5 kB and a key set about 10 kB, but groups make ID tokens large. */
const maxResponseBytes = 256 * 1024;

/** A call without a usable response. `says` completes "Example Corp sign-in …" and quotes nothing from the provider. */
export class CallError extends Error {
  readonly says: string;

  constructor(message: string) {
    super(message);
    this.name = "CallError";
    this.says = message;
  }
}

/** Returns the fetch function for the SDK. It throws `CallError`, and opens a new connection for every call. */
export function providerFetch(settings: ProviderSettings): CustomFetch {
  const { callMs, ca, allowsLoopbackHttp, isSlack } = settings;
  const connect = { timeout: callMs, ...(ca === null ? {} : { ca }) };
  // Sign-ins are rare, so no connection is kept open.
  const dispatcher = openDispatcher({ connect, pipelining: 0 });
  return async (address, { method, headers, body }) => {
    const problem = addressProblem(address, allowsLoopbackHttp);
    if (problem !== null) throw new CallError(`named an address that is not called: ${problem}`);
    // One timeout covers connecting, the headers and the whole body. Otherwise a very slow response would never end.
    const signal = AbortSignal.timeout(callMs);
    const requestBody = body === undefined || body === null ? null : String(body);
    const verb = method === "POST" ? "POST" : "GET";
    try {
      const answer = await fetchResponse(address, { method: verb, headers, body: requestBody, dispatcher, signal });
      return isSlack ? await toOAuthResponse(answer) : answer;
    } catch (error) {
      if (error instanceof CallError) throw error;
      if (error instanceof ProxyError) throw new CallError(`was not asked: ${error.message}`);
      throw new CallError(signal.aborted ? "did not answer in time" : `did not answer (${errorCode(error)})`);
    }
  };
}

type Options = NonNullable<Parameters<typeof request>[1]>;

/** undici's `request` never follows a redirect. */
async function fetchResponse(address: string, options: Options): Promise<Response> {
  const { statusCode, headers, body } = await request(address, options);
  const problem = statusProblem(statusCode);
  if (problem !== null) {
    // Destroying the body makes its stream fail, which is expected.
    body.on("error", () => undefined).destroy();
    throw new CallError(problem);
  }
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body) {
    size += part.length;
    if (size > maxResponseBytes) throw new CallError(`answered with more than ${maxResponseBytes / 1024} KiB`);
    parts.push(part);
  }
  const bytes = Buffer.concat(parts);
  // The SDK parses the body without limits, so they are checked here.
  const overLimit = checkJsonLimits(bytes.toString());
  if (overLimit !== null) throw new CallError(`gave an answer that ${overLimit.problem}`);
  const type = headers["content-type"];
  return new Response(new Uint8Array(bytes), {
    status: statusCode,
    headers: typeof type === "string" ? { "content-type": type } : {},
  });
}

function statusProblem(status: number): string | null {
  if (status >= 300 && status < 400) return "answered with a redirect, which is never followed";
  return status >= 500 || status === 429 || status === 204 ? `answered with HTTP ${status}` : null;
}

/** Returns a code such as `ECONNREFUSED` or `CERT_HAS_EXPIRED`. The message is dropped, because it may hold what was sent. */
function errorCode(error: unknown): string {
  if (!(error instanceof Error)) return "unknown";
  const code = "code" in error && typeof error.code === "string" ? error.code : error.name;
  return /^[A-Za-z0-9_]{1,60}$/.test(code) ? code : "unknown";
}

/**
 * Slack reports errors with status 200, `ok: false` and a code. OAuth 2.0 expects status 400 and `error` (RFC 6749,
 * section 5.2). Source: docs.slack.dev/reference/methods/openid.connect.token.
 */
async function toOAuthResponse(answer: Response): Promise<Response> {
  const body = tryJson(await answer.clone().text());
  if (typeof body !== "object" || body === null || !("ok" in body) || body.ok !== false) return answer;
  const error = "error" in body && typeof body.error === "string" ? body.error : "unknown_error";
  return Response.json({ error }, { status: 400 });
}

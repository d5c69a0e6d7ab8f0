// Asks GitHub Actions for the run's OpenID token, and renews it, since it lasts minutes and a vote may take an hour.
// Source: docs.github.com/actions/reference/security/oidc, "Methods for requesting the OIDC token".
import { text as readText } from "node:stream/consumers";
import { numberAt, textAt } from "../../core/json/json.ts";
import { ProxyError } from "../../integrations/https/tunnel.ts";
import { addressProblem } from "../../integrations/oidc/address.ts";
import { ActionableError, parseJsonBody, TemporaryError } from "./bot-client.ts";
import { type Credential, type Credentials, isHeaderSafe } from "./credentials.ts";
import { sendRequest } from "./request.ts";

const requestTimeoutMs = 10_000;

/** Parts of a token's lifetime. It is renewed in the background after the first, and not sent after the second. */
const renewAfter = 0.5;
const usableFor = 0.9;

interface Cached {
  readonly credential: Credential;
  readonly renewAt: number;
  readonly usableUntil: number;
}

/** A call never waits for GitHub while a token is usable: a cancelled run has only seconds to withdraw its request. */
export function githubCredentials(origin: string, env: NodeJS.ProcessEnv, now: () => number = Date.now): Credentials {
  let cached: Cached | null = null;
  let isRenewing = false;

  const renew = async (signal?: AbortSignal): Promise<Credential> => {
    const askedAt = now();
    const token = await requestToken(origin, env, signal);
    const lifetime = lifetimeMs(token);
    const credential: Credential = { origin, token, renewalHint: "", isPipeline: true };
    cached = { credential, renewAt: askedAt + lifetime * renewAfter, usableUntil: askedAt + lifetime * usableFor };
    return credential;
  };

  const renewInBackground = async (): Promise<void> => {
    isRenewing = true;
    // The next call tries again, and reports the failure once the token is used up.
    await renew().catch(() => undefined);
    isRenewing = false;
  };

  return {
    async current(signal) {
      if (cached === null || now() >= cached.usableUntil) return renew(signal);
      if (now() >= cached.renewAt && !isRenewing) void renewInBackground();
      return cached.credential;
    },
    after: (_refused, signal) => renew(signal),
  };
}

/** It is a difference of the token's own times, so the runner's clock may be wrong. */
function lifetimeMs(token: string): number {
  const claims = parseJsonBody(Buffer.from(token.split(".")[1] ?? "", "base64url").toString());
  return (numberAt(claims, 0, "exp") - numberAt(claims, 0, "iat")) * 1000;
}

async function requestToken(audience: string, env: NodeJS.ProcessEnv, stop?: AbortSignal): Promise<string> {
  const address = env.ACTIONS_ID_TOKEN_REQUEST_URL ?? "";
  const problem = addressProblem(address, true);
  if (problem !== null) throw new ActionableError(`ACTIONS_ID_TOKEN_REQUEST_URL can't be used: ${problem}.`);

  const url = new URL(address);
  url.searchParams.set("audience", audience);
  const { status, text } = await callGithub(url, env.ACTIONS_ID_TOKEN_REQUEST_TOKEN?.trim() ?? "", stop);
  const token = status === 200 ? textAt(parseJsonBody(text), "value") : "";
  if (isHeaderSafe(token)) return token;

  const message = `GitHub answered with HTTP ${status} and no token for this run.`;
  if (status >= 500 || status === 429) throw new TemporaryError(message);
  throw new ActionableError(`${message} The job needs “id-token: write” in its permissions.`);
}

async function callGithub(url: URL, bearer: string, stop?: AbortSignal): Promise<{ status: number; text: string }> {
  const signal = AbortSignal.any([AbortSignal.timeout(requestTimeoutMs), ...(stop ? [stop] : [])]);
  try {
    const headers = { authorization: `Bearer ${bearer}`, accept: "application/json" };
    const answer = await sendRequest(url, { headers, signal });
    return { status: answer.statusCode ?? 0, text: await readText(answer) };
  } catch (error) {
    // The error's own message may quote the header.
    const failure = error instanceof ProxyError ? error.message : "no connection";
    const why = signal.aborted ? "timeout" : failure;
    throw new TemporaryError(`GitHub did not answer when asked for this run's token (${why}).`);
  }
}

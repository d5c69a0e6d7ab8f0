// Gets and caches tokens by OAuth's client credentials grant (RFC 6749, section 4.4), for Entra ID and Databricks.
import { at, textAt } from "../../../core/json/json.ts";
import { call } from "../../../integrations/https/get.ts";
import type { Refused } from "../../operator.ts";
import { refused } from "./answers.ts";
import { formatHttpStatus, noAnswer, parseBody, type SignIn } from "./platform.ts";
import type { Network } from "./variables.ts";

export interface Client extends Network {
  readonly title: string;
  readonly url: string;
  readonly id: string;
  readonly secret: string;
  readonly scope: string;
  /** Where the server's documentation puts the id and the secret. */
  readonly sentIn: "form" | "header";
}

/** Concurrent calls share one token request. */
export function clientCredentials(client: Client, now: () => number): SignIn {
  let cached: { readonly token: string; readonly until: number } | null = null;
  let pending: Promise<string | Refused> | null = null;
  async function renew(): Promise<string | Refused> {
    const askedAt = now();
    const result = await requestToken(client);
    pending = null;
    if ("kind" in result) return result;
    // A tenth of the token's lifetime is left for calls in progress.
    cached = { token: result.token, until: askedAt + result.lastsMs * 0.9 };
    return result.token;
  }
  return {
    secrets: clientSecrets(client),
    async token(signal) {
      if (cached !== null && now() < cached.until) return cached.token;
      const timedOut = refused(noAnswer(client.title, "it did not answer in time"));
      if (signal.aborted) return timedOut;
      pending ??= renew();
      return raceWithSignal(signal, pending, timedOut);
    },
    forget(token) {
      if (cached?.token === token) cached = null;
    },
  };
}

/** One caller's deadline must not end the request that others wait for. */
function raceWithSignal<T>(signal: AbortSignal, work: Promise<T>, timedOut: T): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () => resolve(timedOut);
    signal.addEventListener("abort", giveUp, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", giveUp));
  });
}

const basicAuth = ({ id, secret }: Client) => Buffer.from(`${id}:${secret}`).toString("base64");
const clientSecrets = (client: Client) => [client.secret, basicAuth(client)];

async function requestToken(client: Client): Promise<{ token: string; lastsMs: number } | Refused> {
  const { title, id, secret, scope, privateAddresses, ca } = client;
  const isInForm = client.sentIn === "form";
  const form = { grant_type: "client_credentials", scope, ...(isInForm && { client_id: id, client_secret: secret }) };
  const response = await call(new URL(client.url), {
    method: "POST",
    maxBytes: 100_000,
    timeoutMs: 8_000,
    privateAddresses,
    ...(ca === undefined ? {} : { ca }),
    headers: {
      "content-type": "application/x-www-form-urlencoded",
      ...(!isInForm && { authorization: `Basic ${basicAuth(client)}` }),
    },
    body: new URLSearchParams(form).toString(),
  });
  if (response.kind !== "answer") return refused(noAnswer(title, response.why));
  const body = parseBody(response.text, clientSecrets(client));
  // Entra ID adds lines with trace ids.
  const [reason = ""] = (textAt(body, "error_description") || textAt(body, "error")).split(/\.?(?:\r?\n|$)/, 1);
  if (response.status !== 200) return refused(formatHttpStatus(title, response.status, reason));
  const token = textAt(body, "access_token");
  if (!/^[!-~]+$/.test(token)) return refused(`${title} answered without an access token.`);
  return { token, lastsMs: (Number(at(body, "expires_in")) || 300) * 1_000 };
}

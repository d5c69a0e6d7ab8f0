// Gets Google's access tokens from the application default credentials: a file, or else the metadata server.
import type { Clock } from "../../core/ports/clock.ts";
import { attempt, type Calls, renewEarlyMs, type Source } from "./attempt.ts";
import { CredentialError, type Expiring, renewing, type TokenSource } from "./renewing.ts";

export interface GoogleIdentity {
  /** Such as `https://www.googleapis.com/auth/cloud-platform`. */
  readonly scopes: readonly string[];
}

const source: Source = {
  what: "Google's application default credentials",
  advice:
    "In a pod, turn on Workload Identity Federation for GKE. Elsewhere, run `gcloud auth application-default login`, or set GOOGLE_APPLICATION_CREDENTIALS",
};

/** The library asks the metadata server through one client for the whole process, so attempts take turns. */
let lastAttempt: Promise<unknown> = Promise.resolve();

export function googleTokens(identity: GoogleIdentity, clock: Pick<Clock, "now">): TokenSource {
  const inTurn = (): Promise<Expiring<string>> => {
    const next = lastAttempt.then(() => obtain(identity, clock));
    lastAttempt = next.catch(() => undefined);
    return next;
  };
  return renewing(inTurn, clock, renewEarlyMs);
}

async function obtain({ scopes }: GoogleIdentity, clock: Pick<Clock, "now">): Promise<Expiring<string>> {
  const { GoogleAuth, gaxios, gcpMetadata } = await import("google-auth-library");
  // With it, a credentials file may name a program, which would get all of the bot's secrets in its environment.
  if (process.env.GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES === "1")
    throw new CredentialError(
      "GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES lets Google's library run a program. Unset it",
    );
  return await attempt(source, async (calls) => {
    gaxios.instance.defaults.fetchImplementation = fetchBy(calls.toMetadataService);
    // GKE's metadata server may not answer in a pod's first seconds, and the library would remember that for good.
    gcpMetadata.resetIsAvailableCache();
    const transporter = new gaxios.Gaxios({ fetchImplementation: fetchBy(calls.toTokenEndpoint) });
    // Without a project, the library runs gcloud to find one. A token needs none.
    const auth = new GoogleAuth({ scopes: [...scopes], projectId: "unused", clientOptions: { transporter } });
    const client = await auth.getClient();
    // The library passes no options to the clients of a file that impersonates a service account.
    for (const one of [client, Reflect.get(client, "sourceClient")]) if (one) one.transporter = transporter;
    const { token } = await client.getAccessToken();
    if (!token) throw new Error("no token");
    return { value: token, expiresAt: client.credentials.expiry_date ?? clock.now() + 2 * renewEarlyMs };
  });
}

function fetchBy(send: Calls["toTokenEndpoint"]): typeof fetch {
  return async (input, { method = "GET", headers, body } = {}) => {
    const answer = await send({
      method,
      url: new URL(String(input)),
      headers: Object.fromEntries(new Headers(headers)),
      body: String(body ?? ""),
    });
    return new Response(answer.text || null, answer);
  };
}

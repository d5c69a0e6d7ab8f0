// Gets the tokens that the clouds' PostgreSQL services take in place of a password.
import type { DatabaseLogin } from "../../core/config/databases.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { type AwsIdentity, awsCredentials } from "./aws-credentials.ts";
import { signatureV4, toSignableRequest } from "./aws-signer.ts";
import { azureTokens } from "./azure.ts";
import { googleTokens } from "./google.ts";
import type { TokenSource } from "./renewing.ts";

interface DatabaseUser {
  /** `HOST:PORT`, as the cloud knows the server. */
  readonly endpoint: string;
  readonly user: string;
}

/** The scopes are fixed, so that a server gets no token that is good for anything but databases. */
export function databaseTokens(
  { aws, google }: NonNullable<DatabaseLogin["auth"]>,
  user: DatabaseUser,
  clock: Pick<Clock, "now">,
): TokenSource {
  if (aws !== undefined) return rdsTokens(aws, user, clock);
  if (google !== undefined)
    return googleTokens({ scopes: ["https://www.googleapis.com/auth/sqlservice.login"] }, clock);
  return azureTokens({ scope: "https://ossrdbms-aad.database.windows.net/.default" }, clock);
}

/** The token of `aws rds generate-db-auth-token`: a presigned URL without its scheme. Signing makes no call. */
function rdsTokens(identity: AwsIdentity, { endpoint, user }: DatabaseUser, clock: Pick<Clock, "now">): TokenSource {
  const credentials = awsCredentials(identity, clock);
  const url = new URL(`rds://${endpoint}/?${new URLSearchParams({ Action: "connect", DBUser: user })}`);
  return {
    async get() {
      const signature = await signatureV4(identity.region, "rds-db", await credentials.get());
      const request = toSignableRequest({ method: "GET", url, headers: {}, body: "" });
      const { query = {} } = await signature.presign(request, { expiresIn: 900, signingDate: new Date(clock.now()) });
      const pairs = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
      return `${endpoint}/?${pairs.join("&")}`;
    },
    reject: () => true,
  };
}

// Signs HTTP requests with AWS Signature Version 4.
import type { SignatureV4 } from "@smithy/signature-v4";
import type { Clock } from "../../core/ports/clock.ts";
import { type AwsCredentials, type AwsIdentity, awsCredentials } from "./aws-credentials.ts";

export interface AwsRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  /** "" if there is none. */
  readonly body: string;
}

export interface AwsSigner {
  /** Returns every header to send, the given ones included, by lower-case name. Rejects with a `CredentialError`. */
  sign(request: AwsRequest): Promise<Readonly<Record<string, string>>>;
}

/** `service` is AWS's signing name: `aps` for managed Prometheus, `es` or `aoss` for OpenSearch, `s3`. */
export function awsSigner(identity: AwsIdentity & { readonly service: string }, clock: Pick<Clock, "now">): AwsSigner {
  const credentials = awsCredentials(identity, clock);
  return {
    async sign(request) {
      const signature = await signatureV4(identity.region, identity.service, await credentials.get());
      return (await signature.sign(toSignableRequest(request), { signingDate: new Date(clock.now()) })).headers;
    },
  };
}

export async function signatureV4(region: string, service: string, credentials: AwsCredentials): Promise<SignatureV4> {
  const { Sha256, SignatureV4 } = await import("./libraries/aws-signing.ts");
  // S3 alone signs the path as it is sent; the other services escape it once more.
  return new SignatureV4({ region, service, credentials, sha256: Sha256, uriEscapePath: service !== "s3" });
}

export function toSignableRequest({ method, url, headers, body }: AwsRequest): Parameters<SignatureV4["presign"]>[0] {
  const headerEntries = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]);
  const query = [...url.searchParams.keys()].map((name) => [name, url.searchParams.getAll(name)]);
  return {
    method,
    protocol: url.protocol,
    hostname: url.hostname,
    path: url.pathname,
    query: Object.fromEntries(query),
    headers: { ...Object.fromEntries(headerEntries), host: url.host },
    body,
  };
}

// Makes the token of `aws eks get-token`: a presigned call of sts:GetCallerIdentity, which the cluster sends to STS.
import type { Clock } from "../../core/ports/clock.ts";
import { type AwsCredentials, type AwsIdentity, awsCredentials, defaultRegion } from "./aws-credentials.ts";
import { signatureV4, toSignableRequest } from "./aws-signer.ts";
import { CredentialError, createRenewingCache, type RenewingCache, type TokenSource } from "./renewing.ts";

export interface EksIdentity extends Omit<AwsIdentity, "region"> {
  /** The cluster's name, or its id on an Outpost. */
  readonly cluster: string;
  readonly region?: string;
}

/** EKS accepts a token for 15 minutes, whatever the URL says. */
const lifetimeMs = 14 * 60_000;

export function eksTokens(identity: EksIdentity, clock: Pick<Clock, "now">): TokenSource {
  let credentials: RenewingCache<AwsCredentials> | null = null;
  let lastCredentials: AwsCredentials | null = null;
  const tokens = createRenewingCache(async () => {
    const region = identity.region ?? (await defaultRegion(identity)) ?? "us-east-1";
    // The region becomes part of a host name.
    if (!/^[a-z]+(-[a-z]+)+-\d+$/.test(region)) throw new CredentialError(`“${region}” is not an AWS region`);
    credentials ??= awsCredentials({ ...identity, region }, clock);
    lastCredentials = await credentials.get();
    const now = clock.now();
    const value = await presignedToken(identity.cluster, region, lastCredentials, now);
    // A token ends with the credentials that signed it. Asking a minute before that starts their renewal.
    const endsAt = lastCredentials.expiration?.getTime() ?? Infinity;
    return { value, expiresAt: Math.min(now + lifetimeMs, Math.max(endsAt - 60_000, now + 1_000)) };
  }, clock);
  return {
    get: tokens.get,
    reject(token) {
      const isDropped = tokens.reject(token);
      if (isDropped && lastCredentials !== null) credentials?.reject(lastCredentials);
      return isDropped;
    },
  };
}

async function presignedToken(
  cluster: string,
  region: string,
  credentials: AwsCredentials,
  now: number,
): Promise<string> {
  const url = new URL(`https://sts.${region}.${regionDomain(region)}/?Action=GetCallerIdentity&Version=2011-06-15`);
  const request = toSignableRequest({ method: "GET", url, headers: { "x-k8s-aws-id": cluster }, body: "" });
  const signature = await signatureV4(region, "sts", credentials);
  const { query = {} } = await signature.presign(request, { expiresIn: 60, signingDate: new Date(now) });
  const pairs = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return `k8s-aws-v1.${Buffer.from(`${url.origin}/?${pairs.join("&")}`).toString("base64url")}`;
}

export function regionDomain(region: string): string {
  if (region.startsWith("cn-")) return "amazonaws.com.cn";
  return region.startsWith("eusc-") ? "amazonaws.eu" : "amazonaws.com";
}

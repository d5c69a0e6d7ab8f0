// Fakes on loopback for STS, ECR's API, AWS's sign-in portal, Pod Identity, the three metadata services, Google's OAuth and Entra ID.
// Until the test ends, this process has no cloud's variables or files but these, and may dial nothing else.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import tls from "node:tls";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { keepOnLoopback } from "./only-loopback.ts";
import { useVariables } from "./variables.ts";

export interface CloudCall {
  readonly path: string;
  readonly headers: IncomingMessage["headers"];
  /** Of the query and the form. */
  readonly fields: Readonly<Record<string, string>>;
}

type Variables = Readonly<Record<string, string>>;

export interface FakeClouds {
  /** Over TLS, also by the name `cloud.test`. This process trusts its certificate. */
  readonly url: string;
  readonly plainUrl: string;
  readonly calls: readonly CloudCall[];
  /** Writes a file below HOME, and returns its path. */
  write(name: string, content: string): string;
  /** Answers every call so from now on; null ends that. */
  failWith(answer: readonly [status: number, body: string] | null): void;
  /** The role `bot` has the key `ASIABOT` and the secret `secret-of-bot`. */
  irsa(role: string): Variables;
  readonly podIdentity: Variables;
  readonly googleMetadata: Variables;
  readonly azureWorkload: Variables;
}

export const roleArn = (role: string): string => `arn:aws:iam::111122223333:role/${role}`;

/** The presigned URL in an EKS token. */
export const urlOf = (token: string): URL =>
  new URL(Buffer.from(token.replace(/^k8s-aws-v1\./, ""), "base64url").toString());

export const keyIdOf = (token: string): string =>
  urlOf(token).searchParams.get("X-Amz-Credential")?.split("/")[0] ?? "";

export async function startFakeClouds(t: { after(end: () => void): void }): Promise<FakeClouds> {
  const guard = keepOnLoopback();
  const home = mkdtempSync(join(tmpdir(), "fake-clouds-"));
  const write = (name: string, content: string): string => {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), content, { mode: 0o700 });
    return join(home, name);
  };
  const validity = validAround(new Date());
  const authority = newAuthority("clouds", validity);
  const leaf = issue(
    authority,
    { commonName: "cloud", use: "server", ips: ["127.0.0.1"], hosts: ["cloud.test"] },
    validity,
  );
  const calls: CloudCall[] = [];
  let failure: readonly [number, string] | null = null;
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { pathname: path, searchParams } = new URL(request.url ?? "", "http://here");
    const fields = Object.fromEntries([...searchParams, ...new URLSearchParams(await text(request))]);
    calls.push({ path, headers: request.headers, fields });
    const [status, body] = failure ?? answerTo(calls);
    response
      .writeHead(status, { "metadata-flavor": "Google" })
      .end(typeof body === "string" ? body : JSON.stringify(body));
  };
  const servers = [createTlsServer({ key: leaf.keyPem, cert: leaf.certificatePem }, serve), createServer(serve)];
  await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
  const [secure, plain] = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [url, plainUrl] = [`https://${secure}`, `http://${plain}`];
  const trusted = tls.getCACertificates();
  tls.setDefaultCACertificates([authority.certificatePem]);
  const foreign = /^(AWS_|AZURE_|AAD_|GOOGLE_|GCE_|CLOUDSDK_|IDENTITY_|MSI_|(HTTPS?|NO|ALL)_PROXY$)/i;
  useVariables(t, {
    ...Object.fromEntries(Object.keys(process.env).flatMap((name) => (foreign.test(name) ? [[name, undefined]] : []))),
    HOME: home,
    NODE_EXTRA_CA_CERTS: write("ca.pem", authority.certificatePem),
    AWS_ENDPOINT_URL: url,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_EC2_METADATA_SERVICE_ENDPOINT: plainUrl,
    METADATA_SERVER_DETECTION: "none",
    GCE_METADATA_HOST: plain,
    AZURE_POD_IDENTITY_AUTHORITY_HOST: plainUrl,
    AZURE_AUTHORITY_HOST: url,
  });
  t.after(() => {
    for (const server of servers) server.close().closeAllConnections();
    tls.setDefaultCACertificates(trusted);
    rmSync(home, { recursive: true });
    guard.end();
    assert.deepEqual(guard.refused, [], "these hosts would have been dialled");
  });
  const tokenFile = write("token", "token-of-the-pod");
  return {
    url,
    plainUrl,
    calls,
    write,
    failWith: (answer) => {
      failure = answer;
    },
    irsa: (role) => ({ AWS_ROLE_ARN: roleArn(role), AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile }),
    podIdentity: {
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${plainUrl}/v1/credentials`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: tokenFile,
    },
    googleMetadata: { METADATA_SERVER_DETECTION: "ping-only" },
    azureWorkload: { AZURE_TENANT_ID: "tenant", AZURE_CLIENT_ID: "bot", AZURE_FEDERATED_TOKEN_FILE: tokenFile },
  };
}

/** Answers the last call as the vendor's documentation says. Tokens are numbered from 1. */
function answerTo(calls: readonly CloudCall[]): readonly [number, object | string] {
  const { path = "", headers = {}, fields = {} } = calls.at(-1) ?? {};
  const count = calls.filter((one) => one.path === path).length;
  const inAnHour = new Date(Date.now() + 3_600_000);
  const keysOf = (role: string) => ({ AccessKeyId: `ASIA${role.toUpperCase()}`, SecretAccessKey: `secret-of-${role}` });
  const bearer = (name: string) => ({ access_token: `${name}-${count}`, token_type: "Bearer", expires_in: 3600 });
  const { Action: action, RoleArn: arn = "" } = fields;
  if (action !== undefined) {
    const all = { ...keysOf(arn.split("/").at(-1) ?? ""), SessionToken: "a+b/c=", Expiration: inAnHour.toISOString() };
    const xml = Object.entries(all).map(([name, value]) => `<${name}>${value}</${name}>`);
    return [
      200,
      `<${action}Response><${action}Result><Credentials>${xml.join("")}</Credentials></${action}Result></${action}Response>`,
    ];
  }
  if (headers["x-amz-target"] === "AmazonEC2ContainerRegistry_V20150921.GetAuthorizationToken") {
    const number = calls.filter((one) => one.headers["x-amz-target"] === headers["x-amz-target"]).length;
    const data = { authorizationToken: btoa(`AWS:ecr-password-${number}`), expiresAt: Date.now() / 1000 + 43_200 };
    return [200, { authorizationData: [data] }];
  }
  const ofAgent = (role: string) => ({ ...keysOf(role), Token: "session", Expiration: inAnHour.toISOString() });
  if (path === "/v1/credentials") return [200, ofAgent("pod")];
  if (path === "/latest/api/token") return [200, "imds-token"];
  if (path.endsWith("/security-credentials/")) return [200, "node"];
  if (path.endsWith("/security-credentials/node")) return [200, ofAgent("node")];
  if (path === "/federation/credentials") {
    const keys = { accessKeyId: "ASIASSO", secretAccessKey: "s", sessionToken: "t", expiration: inAnHour.getTime() };
    return [200, { roleCredentials: keys }];
  }
  if (path.startsWith("/clusters/")) {
    const cluster = { name: "shop", arn: "arn:aws:eks:eu-central-1:111122223333:cluster/shop", status: "ACTIVE" };
    return [200, { cluster: { ...cluster, endpoint: "https://127.0.0.1:1", certificateAuthority: { data: "" } } }];
  }
  if (path.startsWith("/computeMetadata/v1/instance") && headers["metadata-flavor"] === "Google")
    return [200, path.endsWith("/token") ? bearer("google") : ""];
  if (path === "/v1/token") return [200, bearer("federated")];
  if (path.endsWith("/.well-known/openid-configuration")) {
    const base = `https://${headers.host}/${path.split("/")[1]}`;
    const endpoints = {
      token_endpoint: `${base}/oauth2/v2.0/token`,
      authorization_endpoint: `${base}/oauth2/v2.0/authorize`,
    };
    return [200, { ...endpoints, issuer: `${base}/v2.0`, jwks_uri: `${base}/discovery/v2.0/keys` }];
  }
  if (path.endsWith("/oauth2/v2.0/token")) return [200, bearer("entra")];
  if (path.startsWith("/metadata/identity/oauth2/token") && headers.metadata === "true")
    return [200, { ...bearer("managed"), expires_on: String(Math.floor(inAnHour.getTime() / 1000)) }];
  return [404, ""];
}

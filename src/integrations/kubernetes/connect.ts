// Builds the connection to one cluster from a kubeconfig context or the pod's service account.

import type { RequestOptions } from "node:https";
import { type Cluster, KubeConfig } from "@kubernetes/client-node";
import type { Dispatcher } from "undici";
import type { ClusterConfig } from "../../core/config/config.ts";
import { readLimited } from "../../core/files/read-limited.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { assertNotOwnSecret, type OwnSecrets, usualOwnSecrets } from "../../core/secrets/own-secrets.ts";
import { CredentialError } from "../cloud/index.ts";
import { assertNoOwnSecretPassed } from "./credentials/approved-plugin.ts";
import {
  chooseSignIn,
  type ShellLogin,
  type SignIn,
  type SignInOptions,
  signInAsKubectl,
} from "./credentials/sign-in.ts";
import { Dispatchers, type Tls } from "./dispatchers.ts";
import { type Kubeconfig, loadKubeconfig } from "./kubeconfig.ts";

export interface Endpoint {
  readonly server: string;
  /** In PEM, or null to use the machine's default certificate authorities. */
  readonly certificateAuthority: string | null;
  readonly tlsServerName?: string;
  readonly proxyUrl?: string;
}

export interface Connection {
  /** Scheme, host and port. */
  readonly origin: string;
  /** The path before `/api`, which proxies such as Rancher's need. It is "" for most clusters. */
  readonly prefix: string;
  /** The address for clients outside the bot. */
  readonly endpoint: Endpoint;
  /** Names the exec plugin or the cloud that gives the credentials; null if they are in files. */
  readonly signsInBy: string | null;
  /** Gives the credentials for one call, and renews them if they have expired. Rejects with a `CredentialError` if that fails. */
  authorize(): Promise<CallCredentials>;
  close(): Promise<void>;
}

interface CallCredentials {
  /** Tokens from files are read again when they are a minute old. */
  readonly headers: Readonly<Record<string, string>>;
  /** The dispatcher holds the client certificate. All calls share it, since client-node would open a TLS connection for each. */
  dispatcher(): Dispatcher;
  /** Reports a 401. Returns whether the next call may have another credential. */
  reject(): boolean;
}

/**
 * Throws if the context does not exist, needs a program that is not approved, or uses plain HTTP to another machine.
 * It runs no program and makes no network call, so it is safe for a configuration that is not approved yet.
 */
export async function connect(
  access: ClusterConfig["access"],
  clock: Clock,
  publicServer?: ClusterConfig["publicServer"],
  ownSecrets: OwnSecrets = usualOwnSecrets,
): Promise<Connection> {
  const approved = access.kind === "kubeconfig" ? access.exec : undefined;
  const config = loadKubeconfig(access);
  if (approved !== undefined) assertNoOwnSecretPassed(approved, ownSecrets);
  return await open(config, { clock, publicServer, own: ownSecrets }, (options) =>
    chooseSignIn(config, { ...options, approved }),
  );
}

/** Runs whichever plugin the kubeconfig names. So it is only for `init`, with the kubeconfig of the person who started it. */
export async function connectAsKubectl(
  access: ClusterConfig["access"],
  clock: Clock,
  login: ShellLogin,
): Promise<Connection> {
  const config = loadKubeconfig(access);
  const settings = { clock, publicServer: undefined, own: usualOwnSecrets };
  return await open(config, settings, (options) => signInAsKubectl(config, login, options));
}

async function open(
  config: Kubeconfig,
  {
    clock,
    publicServer,
    own: ownSecrets,
  }: { clock: Clock; publicServer: ClusterConfig["publicServer"]; own: OwnSecrets },
  createSignIn: (options: SignInOptions) => SignIn | null,
): Promise<Connection> {
  const cluster = config.getCurrentCluster();
  if (cluster === null) throw new Error(`${config.title} has no cluster for context ${config.getCurrentContext()}`);
  const url = URL.parse(cluster.server);
  if (url === null) throw new Error(`the server of cluster ${cluster.name} in ${config.title} is not a URL`);
  refuseRemoteHttp(url);
  const closing = new AbortController();
  const signIn = createSignIn({ authority: readAuthority(cluster), clock, closed: closing.signal });
  const staticConfig = withoutPlugin(config, cluster, url.protocol === "http:");
  const endpoint = parseEndpoint(cluster, publicServer);
  // The certificate authority goes into people's kubeconfigs.
  assertNotOwnSecret(
    ownSecrets,
    { value: endpoint.certificateAuthority ?? "" },
    `the certificate authority of ${cluster.name}`,
  );
  const checkHeaders = createSecretGuard(ownSecrets);
  const route =
    url.protocol === "http:" ? direct : { proxyUrl: cluster.proxyUrl ?? "", tls: await tlsOptions(staticConfig) };
  const dispatchers = new Dispatchers({ server: url, ...route }, clock);
  return {
    origin: url.origin,
    prefix: url.pathname.replace(/\/+$/, ""),
    endpoint,
    signsInBy: signIn?.by ?? null,
    async authorize() {
      const headers = checkHeaders(await authHeaders(staticConfig));
      const { token, client, reject } = (await signIn?.get()) ?? { token: null, client: null, reject: () => false };
      return {
        headers: token === null ? headers : { ...headers, authorization: `Bearer ${token}` },
        dispatcher: () => dispatchers.for(client),
        reject,
      };
    },
    async close() {
      closing.abort();
      await dispatchers.close();
    },
  };
}

/** A `tokenFile` is read again while the bot runs, so each new value is checked. */
function createSecretGuard(
  ownSecrets: OwnSecrets,
): (headers: CallCredentials["headers"]) => CallCredentials["headers"] {
  let lastChecked = "";
  return (headers) => {
    const { authorization: value = "" } = headers;
    const secretName = value === lastChecked ? null : ownSecrets({ value, to: "cluster" });
    if (secretName !== null)
      throw new CredentialError(`the kubeconfig's token is ${secretName}, which is sent to no cluster`);
    lastChecked = value;
    return headers;
  };
}

const direct = { proxyUrl: "", tls: {} };

/** Gives client-node only the context's cluster and its fixed credentials, because it would run any plugin that it sees. */
function withoutPlugin(config: KubeConfig, { proxyUrl: _proxy, ...cluster }: Cluster, isPlain: boolean): KubeConfig {
  // Without a user, client-node would also omit the cluster's certificate authority.
  const { exec: _exec, ...user } = config.getCurrentUser() ?? { name: "nobody" };
  const staticConfig = new KubeConfig();
  // client-node allows plain HTTP only with this flag. The host is loopback then.
  staticConfig.loadFromClusterAndUser({ ...cluster, skipTLSVerify: cluster.skipTLSVerify || isPlain }, user);
  return staticConfig;
}

/** The endpoint for outside clients. In a pod, the API server's address is reachable only from pods. */
function parseEndpoint(cluster: Cluster, publicServer: ClusterConfig["publicServer"]): Endpoint {
  const authority = readAuthority(cluster);
  if (publicServer !== undefined) {
    const { url, certificateAuthority } = publicServer;
    return {
      server: url,
      certificateAuthority:
        certificateAuthority === undefined ? authority : readLimited(certificateAuthority).toString(),
    };
  }
  const { server, tlsServerName = "", proxyUrl = "" } = cluster;
  return {
    server,
    certificateAuthority: authority,
    ...(tlsServerName === "" ? {} : { tlsServerName }),
    // The proxy's user and password are the bot's own.
    ...(proxyUrl === "" ? {} : { proxyUrl: proxyUrl.replace(/^(\w+:\/\/)?.*@/s, "$1") }),
  };
}

/** Reads the certificate authority from the kubeconfig, or from the file that it names. */
function readAuthority(cluster: { readonly caData?: string; readonly caFile?: string }): string | null {
  if (cluster.caData !== undefined && cluster.caData !== "") return Buffer.from(cluster.caData, "base64").toString();
  return cluster.caFile === undefined || cluster.caFile === "" ? null : readLimited(cluster.caFile).toString();
}

const loopback: ReadonlySet<string> = new Set(["127.0.0.1", "[::1]", "localhost"]);

function refuseRemoteHttp(url: URL): void {
  if (url.protocol === "https:") return;
  if (url.protocol === "http:" && loopback.has(url.hostname)) return;
  throw new Error(`server ${url.origin} is not https: credentials would be sent unencrypted`);
}

async function tlsOptions(config: KubeConfig): Promise<Tls> {
  const { ca, cert, key, rejectUnauthorized, servername } = await requestOptions(config);
  return {
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key: Array.isArray(key) ? [...key] : key }),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
    ...(servername === undefined ? {} : { servername }),
  };
}

/** Returns what client-node sets for a call: the authorization headers and the TLS options. */
async function requestOptions(config: KubeConfig): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  return options;
}

async function authHeaders(config: KubeConfig): Promise<Readonly<Record<string, string>>> {
  const security = await requestOptions(config);
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(security.headers ?? {}))
    headers[name.toLowerCase()] = String(value).trim();
  if (typeof security.auth === "string")
    headers.authorization = `Basic ${Buffer.from(security.auth).toString("base64")}`;
  return headers;
}

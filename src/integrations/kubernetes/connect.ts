// Builds the connection to one cluster from a kubeconfig context or the pod's service account.

import type { RequestOptions } from "node:https";
import { dirname, resolve } from "node:path";
import { type Cluster, KubeConfig, loadYaml } from "@kubernetes/client-node";
import { Agent, type Dispatcher, ProxyAgent } from "undici";
import type { ClusterConfig } from "../../core/config/config.ts";
import { readLimited } from "../../core/files/read-limited.ts";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { textOrThrow } from "../../core/text/decode-text.ts";

export interface Endpoint {
  readonly server: string;
  /** In PEM; null where the machine's usual authorities are meant. */
  readonly certificateAuthority: string | null;
  readonly tlsServerName?: string;
  readonly proxyUrl?: string;
}

export interface Connection {
  /** Scheme, host and port. */
  readonly origin: string;
  /** Path before `/api`, as proxies such as Rancher's need; "" for most. */
  readonly prefix: string;
  /** The address for clients outside the bot. */
  readonly endpoint: Endpoint;
  /** One for all calls: client-node would open a TLS connection for each. */
  readonly dispatcher: Dispatcher;
  /** Authorization and the like, fresh: tokens from files are read again when they are a minute old. */
  headers(): Promise<Readonly<Record<string, string>>>;
  close(): Promise<void>;
}

/**
 * Throws when the context does not exist, would run a program for credentials, or is plain HTTP to another machine. Does
 * not call the cluster.
 */
export async function connect(
  access: ClusterConfig["access"],
  publicServer?: ClusterConfig["publicServer"],
): Promise<Connection> {
  const config = load(access);
  const cluster = config.getCurrentCluster();
  const user = config.getCurrentUser();
  if (cluster === null) throw new Error(`the kubeconfig has no cluster for context ${config.getCurrentContext()}`);
  if (user?.exec !== undefined && user.exec !== null) {
    throw new Error(
      `user ${user.name} of the kubeconfig needs an exec plugin, which the bot never runs: use a token or certificate`,
    );
  }
  refuseForeignProvider(user?.authProvider);
  const url = new URL(cluster.server);
  refuseForeignHttp(url);
  const isPlain = url.protocol === "http:";
  // client-node allows plain HTTP only with this flag. The check above has made sure that the host is loopback.
  if (isPlain) config.clusters = config.clusters.map((one) => ({ ...one, skipTLSVerify: true }));
  const dispatcher = await dispatcherOf(config, isPlain);
  return {
    origin: url.origin,
    prefix: url.pathname.replace(/\/+$/, ""),
    endpoint: endpointOf(cluster, publicServer),
    dispatcher,
    headers: () => headersOf(config),
    async close() {
      await dispatcher.destroy();
    },
  };
}

function load(access: ClusterConfig["access"]): KubeConfig {
  const config = new KubectlConfig();
  if (access.kind === "in-cluster") config.loadFromCluster();
  // client-node reads the later files of KUBECONFIG by itself, and does not say which one failed.
  else if (access.file === null)
    withSafeYamlErrors("one of the later files in KUBECONFIG", () => config.loadFromDefault());
  else config.loadFromFile(access.file);
  if (access.kind === "kubeconfig" && access.context !== null) {
    if (config.getContextObject(access.context) === null)
      throw new Error(`the kubeconfig has no context ${access.context}`);
    config.setCurrentContext(access.context);
  }
  // Without a user, client-node would also omit the cluster's certificate authority.
  if (config.getCurrentUser() === null && config.getCurrentCluster() !== null) {
    config.users = [...config.users, { name: nobody }];
    config.contexts = config.contexts.map((one) =>
      one.name === config.getCurrentContext() ? { ...one, user: nobody } : one,
    );
  }
  return config;
}

/** js-yaml's error quotes the lines around the fault, and they may hold a token. So it is not kept as the cause either. */
function withSafeYamlErrors(file: string, read: () => void): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "YAMLException") throw error;
    const line = at("mark" in error ? (error.mark as Json) : null, "line");
    const where = typeof line === "number" ? ` at line ${line + 1}` : "";
    throw new Error(`${file} is not valid YAML${where}. Its text is not shown, because it may hold a token`);
  }
}

const nobody = "nobody of the kubeconfig";

/**
 * Supports `tokenFile` as kubectl does: it is read again on rotation, and wins over `token` (client-go, rest.Config).
 * client-node knows the key only under another name, and would call anonymously. All ways of loading use these two
 * methods.
 */
class KubectlConfig extends KubeConfig {
  override loadFromFile(file: string, options?: Parameters<KubeConfig["loadFromFile"]>[1]): void {
    const text = textOrThrow(readLimited(file), file);
    withSafeYamlErrors(`the kubeconfig ${file}`, () => this.loadFromString(text, options));
    this.makePathsAbsolute(dirname(file));
  }

  override loadFromString(text: string, options?: Parameters<KubeConfig["loadFromString"]>[1]): void {
    super.loadFromString(text, options);
    const written = listAt(loadYaml<Json>(text), "users");
    this.users = this.users.map((user) => {
      const found = written.find((one) => textAt(one, "name") === user.name);
      const tokenFile = textAt(found, "user", "tokenFile");
      const { token: _token, ...rest } = user;
      return tokenFile === "" ? user : { ...rest, authProvider: { name: "tokenFile", config: { tokenFile } } };
    });
  }

  override makePathsAbsolute(directory: string): void {
    super.makePathsAbsolute(directory);
    this.users = this.users.map((user) => {
      const provider = user.authProvider as Json | undefined;
      const tokenFile = textAt(provider, "config", "tokenFile");
      if (tokenFile === "") return user;
      const config = { ...mapAt(provider, "config"), tokenFile: resolve(directory, tokenFile) };
      return { ...user, authProvider: { ...mapAt(provider), config } };
    });
  }
}

/** client-node's other providers, and any with `exec`, run programs. */
function refuseForeignProvider(provider: unknown): void {
  if (provider === undefined || provider === null) return;
  const name = isJsonObject(provider) ? textAt(provider, "name") : "";
  const runsProgram = isJsonObject(provider) && at(provider, "config", "exec") !== undefined;
  if ((name === "oidc" || name === "tokenFile") && !runsProgram) return;
  throw new Error(
    `auth provider ${name} of the kubeconfig may run a program, which the bot never does: use a token or certificate`,
  );
}

/** The endpoint for outside clients. In a pod, the API server's address is reachable only from pods. */
function endpointOf(cluster: Cluster, publicServer: ClusterConfig["publicServer"]): Endpoint {
  const authority = authorityOf(cluster);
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
    ...(proxyUrl === "" ? {} : { proxyUrl }),
  };
}

/** From the kubeconfig itself or from the file that it names. */
function authorityOf(cluster: { readonly caData?: string; readonly caFile?: string }): string | null {
  if (cluster.caData !== undefined && cluster.caData !== "") return Buffer.from(cluster.caData, "base64").toString();
  return cluster.caFile === undefined || cluster.caFile === "" ? null : readLimited(cluster.caFile).toString();
}

const loopback: ReadonlySet<string> = new Set(["127.0.0.1", "[::1]", "localhost"]);

function refuseForeignHttp(url: URL): void {
  if (url.protocol === "https:") return;
  if (url.protocol === "http:" && loopback.has(url.hostname)) return;
  throw new Error(`server ${url.origin} is not https: credentials would be sent unencrypted`);
}

/**
 * HTTP/1.1 only: over HTTP/2 undici joins headers of one name, and the API server takes `a, b` for one group of that name when
 * people are impersonated. Seen on a real kube-apiserver.
 */
async function dispatcherOf(config: KubeConfig, isPlain: boolean): Promise<Dispatcher> {
  const keepAlive = { keepAlive: true, keepAliveInitialDelay: 30_000 };
  if (isPlain) return new Agent({ connect: keepAlive, allowH2: false });
  const { ca, cert, key, rejectUnauthorized, servername } = await securityOf(config);
  const tls = {
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key: Array.isArray(key) ? [...key] : key }),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
    ...(servername === undefined ? {} : { servername }),
  };
  const proxy = config.getCurrentCluster()?.proxyUrl;
  if (proxy === undefined || proxy === "") return new Agent({ connect: { ...tls, ...keepAlive }, allowH2: false });
  if (!/^https?:/.test(proxy)) throw new Error("only HTTP proxies of a kubeconfig are supported");
  return new ProxyAgent({ uri: proxy, requestTls: { ...tls, allowH2: false }, allowH2: false });
}

/** What client-node sets for a call: authorization headers, and the TLS side as options. */
async function securityOf(config: KubeConfig): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  return options;
}

async function headersOf(config: KubeConfig): Promise<Readonly<Record<string, string>>> {
  const security = await securityOf(config);
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(security.headers ?? {}))
    headers[name.toLowerCase()] = String(value).trim();
  if (typeof security.auth === "string")
    headers.authorization = `Basic ${Buffer.from(security.auth).toString("base64")}`;
  return headers;
}

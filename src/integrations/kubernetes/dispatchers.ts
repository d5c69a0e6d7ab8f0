// Keeps the pool of connections to one API server, direct or through a proxy, and replaces it when the client certificate changes.
import type { ConnectionOptions } from "node:tls";
import { type Dispatcher, Socks5ProxyAgent } from "undici";
import { openDispatcher, parseProxy } from "../https/proxy.ts";
import type { Credential } from "./credentials/exec-credential.ts";

export type Tls = Pick<ConnectionOptions, "ca" | "cert" | "key" | "rejectUnauthorized" | "servername">;

export interface Route {
  readonly server: URL;
  /** The kubeconfig's `proxy-url`, or "". It may hold a password. */
  readonly proxyUrl: string;
  readonly tls: Tls;
}

export class Dispatchers {
  readonly #route: Route;
  /** With those that are replaced but still have calls. */
  readonly #open = new Set<Dispatcher>();
  #current: Dispatcher;
  #cert: string | undefined;
  #isClosed = false;

  /** Throws if the `proxy-url` is not usable. */
  constructor(route: Route) {
    this.#route = route;
    this.#current = dispatcherOf(route);
    this.#open.add(this.#current);
  }

  /** kubectl breaks the old connections. Here their calls may end, so that a write does not lose its answer. */
  for(client: Credential["client"]): Dispatcher {
    if (client?.cert === this.#cert || this.#isClosed) return this.#current;
    const old = this.#current;
    const forget = (): boolean => this.#open.delete(old);
    old.close().then(forget, forget);
    this.#cert = client?.cert;
    this.#current = dispatcherOf({ ...this.#route, tls: { ...this.#route.tls, ...client } });
    this.#open.add(this.#current);
    return this.#current;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#open].map((one) => one.destroy()));
  }
}

/**
 * HTTP/1.1 only: over HTTP/2 undici joins headers of one name, and the API server takes `a, b` for one group of that name when
 * people are impersonated. Seen on a real kube-apiserver.
 */
function dispatcherOf({ server, proxyUrl, tls }: Route): Dispatcher {
  if (proxyUrl.startsWith("socks5://")) {
    if (!URL.canParse(proxyUrl)) throw new Error("the kubeconfig's proxy-url is not a valid address");
    return new Socks5ProxyAgent(proxyUrl, { requestTls: tls });
  }
  const options = { connect: { ...tls, keepAlive: true, keepAliveInitialDelay: 30_000 }, allowH2: false };
  if (proxyUrl !== "") return openDispatcher({ ...options, proxy: parseProxy(proxyUrl, "the kubeconfig's proxy-url") });
  return openDispatcher(isOwnCluster(server) ? { ...options, proxy: null } : options);
}

/** Only pods can reach these addresses, so a proxy can't help, whatever NO_PROXY says. */
function isOwnCluster({ hostname }: URL): boolean {
  const host = hostname.replace(/^\[|\]$/g, "");
  return host === process.env.KUBERNETES_SERVICE_HOST || /^kubernetes\.default(\.svc(\.cluster\.local)?)?$/.test(host);
}

// Keeps the pool of connections to one API server, direct or through a proxy, and replaces it when the client certificate changes.
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { type Dispatcher, Socks5ProxyAgent } from "undici";
import type { Clock } from "../../core/ports/clock.ts";
import { openDispatcher } from "../https/proxy.ts";
import { parseProxy } from "../https/proxy-variables.ts";
import type { Credential } from "./credentials/exec-credential.ts";

export type Tls = Pick<ConnectionOptions, "ca" | "cert" | "key" | "rejectUnauthorized" | "servername">;

export interface Route {
  readonly server: URL;
  /** The kubeconfig's `proxy-url`, or "". It may hold a password. */
  readonly proxyUrl: string;
  readonly tls: Tls;
}

/** Longer than any call but a watch, which then starts again. */
const keepReplacedMs = 15 * 60_000;

export class Dispatchers {
  readonly #route: Route;
  readonly #clock: Clock;
  /**
   * Replaced dispatchers, with the time of replacement. They are not closed then, because after `close`, undici's
   * `destroy` would not end a watch.
   */
  readonly #replaced = new Map<Dispatcher, number>();
  #current: Dispatcher;
  #cert: string | undefined;
  #isClosed = false;

  /** Throws if the `proxy-url` is not usable. */
  constructor(route: Route, clock: Clock) {
    this.#route = route;
    this.#clock = clock;
    this.#current = createDispatcher(route);
  }

  /** kubectl closes the old connections. Here their calls may finish, so that a write does not lose its answer. */
  for(client: Credential["client"]): Dispatcher {
    if (client?.cert === this.#cert || this.#isClosed) return this.#current;
    const now = this.#clock.now();
    for (const [old, since] of this.#replaced) {
      if (now - since < keepReplacedMs) continue;
      this.#replaced.delete(old);
      void old.destroy();
    }
    this.#replaced.set(this.#current, now);
    this.#cert = client?.cert;
    this.#current = createDispatcher({ ...this.#route, tls: { ...this.#route.tls, ...client } });
    return this.#current;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#current, ...this.#replaced.keys()].map((dispatcher) => dispatcher.destroy()));
  }
}

/**
 * Uses HTTP/1.1 only. Over HTTP/2, undici joins headers of the same name, and the API server then reads the impersonated
 * groups `a, b` as one group. This was observed on a real kube-apiserver.
 */
function createDispatcher({ server, proxyUrl, tls }: Route): Dispatcher {
  if (proxyUrl.startsWith("socks5://")) {
    if (!URL.canParse(proxyUrl)) throw new Error("the kubeconfig's proxy-url is not a valid address");
    return new Socks5ProxyAgent(proxyUrl, { requestTls: tls });
  }
  const connect = { ...withSecureContext(tls), keepAlive: true, keepAliveInitialDelay: 30_000 };
  const options = { connect, allowH2: false };
  if (proxyUrl !== "") return openDispatcher({ ...options, proxy: parseProxy(proxyUrl, "the kubeconfig's proxy-url") });
  return openDispatcher(isOwnCluster(server) ? { ...options, proxy: null } : options);
}

/** Otherwise each connection parses the certificates again, and a large release opens one for each watch. */
function withSecureContext(tls: Tls): ConnectionOptions {
  try {
    return { ...tls, secureContext: createSecureContext(tls) };
  } catch {
    // Each call then fails with the reason.
    return tls;
  }
}

/** Only pods can reach these addresses, so a proxy can't help, whatever NO_PROXY says. */
function isOwnCluster({ hostname }: URL): boolean {
  const host = hostname.replace(/^\[|\]$/g, "");
  return host === process.env.KUBERNETES_SERVICE_HOST || /^kubernetes\.default(\.svc(\.cluster\.local)?)?$/.test(host);
}

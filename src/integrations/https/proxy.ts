// Makes dispatchers of undici that follow the proxy variables.
import { addAbortSignal } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { Agent, buildConnector, type Dispatcher, fetch } from "undici";
import { proxyFor } from "./proxy-variables.ts";
import { type HttpProxy, isSecure, openTunnel, ProxyError, urlHost, urlPort } from "./tunnel.ts";

export { ProxyError };

export interface DispatcherOptions extends Omit<Agent.Options, "connect" | "factory"> {
  /** For the connection to the server, never for that to the proxy: `ca`, `cert`, `key`, `servername` and the like. */
  readonly connect?: ConnectionOptions & {
    readonly keepAlive?: boolean;
    readonly keepAliveInitialDelay?: number;
    /** Destroys the connections, also those that are open or upgraded. */
    readonly signal?: AbortSignal;
  };
  /** Overrides the environment's proxy: a kubeconfig's `proxy-url`, or null to always connect directly. */
  readonly proxy?: HttpProxy | null;
  /** What the proxy is asked to connect to, in place of the URL's host. */
  readonly tunnelTo?: string;
}

/**
 * A dispatcher for any URL, which connects directly or through the proxy. Plain http is tunnelled too, so that an
 * answer of the proxy is never taken for the server's: a request fails with `ProxyError` only if it was never sent.
 */
export function openDispatcher({ connect = {}, proxy, tunnelTo, ...options }: DispatcherOptions = {}): Dispatcher {
  const timeoutMs = connect.timeout ?? 10_000;
  const { allowH2 } = options;
  const settings = { ...connect, ...(allowH2 === undefined ? {} : { allowH2 }) } as buildConnector.BuildOptions;
  const direct = buildConnector(settings);
  const openTunnelIfProxied = async (url: URL) => {
    const chosen = proxy === undefined ? proxyFor(url) : proxy;
    const target = { host: tunnelTo ?? urlHost(url), port: urlPort(url), timeoutMs, signal: connect.signal };
    return chosen === null ? null : openTunnel(chosen, target);
  };
  return new Agent({
    ...options,
    connect: (target, done) => {
      const url = new URL(`${target.protocol}//${target.host}`);
      openTunnelIfProxied(url)
        .then((tunnel) => {
          if (tunnel === null) return direct(target, done);
          if (!isSecure(url)) return done(null, connect.signal ? addAbortSignal(connect.signal, tunnel) : tunnel);
          try {
            direct({ ...target, httpSocket: tunnel }, done);
          } catch (error) {
            tunnel.destroy();
            throw error;
          }
        })
        .catch((error: Error) => done(error, null));
    },
  });
}

let shared: Dispatcher | undefined;

/** Follows the proxy variables, and keeps its connections for the whole process. */
export function sharedDispatcher(): Dispatcher {
  shared ??= openDispatcher({ allowH2: false });
  return shared;
}

/** `fetch` that follows the proxy variables. Node's own ignores them, and takes no dispatcher of this undici. */
export const proxiedFetch = ((url, init) => {
  return fetch(url, { ...init, dispatcher: sharedDispatcher() });
}) satisfies typeof fetch as unknown as typeof globalThis.fetch;

/** The `ProxyError` that `fetch` or an SDK wrapped in an error of its own, or null. */
export function findProxyError(error: unknown): ProxyError | null {
  if (error instanceof ProxyError) return error;
  if (!(error instanceof Error)) return null;
  return findProxyError("original" in error ? error.original : error.cause);
}

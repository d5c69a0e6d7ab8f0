// Sends an HTTP request from a person's or a pipeline's machine, through the proxy that its variables name.
// It uses Node's own client, because loading undici takes longer than a whole read with kubectl.
import { Agent, type ClientRequest, type IncomingMessage, type RequestOptions, request } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { isIP } from "node:net";
import { connect as connectTls } from "node:tls";
import { type Environment, proxyFor } from "../../integrations/https/proxy-variables.ts";
import { isSecure, openTunnel, urlHost, urlPort } from "../../integrations/https/tunnel.ts";

export interface HttpRequest {
  readonly method?: "POST";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

const connectTimeoutMs = 10_000;

/** Node's global agents may follow the proxy variables by other rules. A connection is kept until it is idle for `timeout`. */
const kept = { keepAlive: true, timeout: 4_000 };
const agents = { plain: new Agent(kept), tls: new TlsAgent(kept) };

/** Follows no redirect. Rejects with Node's error, with `ProxyError`, or with the code `CONNECT_TIMEOUT`. */
export async function sendRequest(url: URL, { body, headers, ...options }: HttpRequest): Promise<IncomingMessage> {
  const tunnel = await throughProxy(url, { env: process.env, signal: options.signal });
  const route = tunnel ?? { agent: isSecure(url) ? agents.tls : agents.plain };
  // Some firewalls refuse a request without a user agent.
  // A server that is asked to close resets the connection under a large body, and its early 401 or 413 is lost.
  const allHeaders = { "user-agent": "countersign", connection: "keep-alive", host: url.host, ...headers };

  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  // Through a tunnel, the connection has its TLS already.
  const protocol = tunnel === null ? url.protocol : "http:";
  const sending = request(url, { ...options, ...route, protocol, headers: allHeaders }, resolve);
  limitConnecting(sending, url);
  if (tunnel !== null) sending.once("response", closeWhenRead);
  // After a 101, Node closes the request with neither an answer nor an error.
  sending.once("close", () => reject(new Error("the connection ended without an answer")));
  sending.on("error", reject).end(body);
  return promise;
}

/** Returns null for a direct connection. */
export async function throughProxy(
  url: URL,
  { env, signal }: { readonly env: Environment; readonly signal: AbortSignal },
): Promise<Pick<RequestOptions, "createConnection"> | null> {
  const proxy = proxyFor(url, env);
  if (proxy === null) return null;

  const host = urlHost(url);
  const socket = await openTunnel(proxy, { host, port: urlPort(url), timeoutMs: connectTimeoutMs, signal });
  const servername = isIP(host) === 0 ? host : "";
  return { createConnection: () => (isSecure(url) ? connectTls({ socket, host, servername }) : socket) };
}

/** No agent keeps a tunnel for the next request. */
function closeWhenRead(answer: IncomingMessage): void {
  const { socket } = answer;
  answer.once("close", () => socket.destroy());
}

/** The system would wait for minutes, and then not tell whether the request was sent. */
function limitConnecting(sending: ClientRequest, url: URL): void {
  sending.once("socket", (socket) => {
    const isConnected = sending.reusedSocket || (!isSecure(url) && !socket.connecting);
    if (isConnected) return;

    const error = Object.assign(new Error("no connection was made in time"), { code: "CONNECT_TIMEOUT" });
    const timer = setTimeout(() => sending.destroy(error), connectTimeoutMs);
    for (const event of [isSecure(url) ? "secureConnect" : "connect", "close"])
      socket.once(event, () => clearTimeout(timer));
  });
}

// A loopback proxy through which one Helm run reaches the cluster.
// Helm holds no cluster credential, and can't write once the bot is gone.
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { accessOfRead } from "../../../core/kube/call-access.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Api } from "../api.ts";
import type { ApiRequest } from "../request.ts";

export interface HelmWrite {
  readonly method: "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly contentType: string;
  readonly body: Buffer;
}

/** A JSON response for Helm. */
export interface HelmReply {
  readonly status: number;
  readonly text: string;
}

export interface ProxyOptions {
  /** Forwards reads unchanged. */
  readonly api: Api;
  readonly requestId?: string;
  /** Answers a read itself, or names another client for it. null leaves it to `api`. */
  readonly route?: (path: string, query: HelmWrite["query"]) => Promise<HelmReply | Api | null>;
  readonly write: (write: HelmWrite) => Promise<HelmReply>;
}

/** The bot reads these itself: they hold no objects, and constrained impersonation does not cover them. */
const discoveryPaths = /^\/(version|api(\/v1)?|apis(\/[\w.-]+){0,2}|openapi(\/[\w.-]+)+)$/;

export function errorReply(message: string, code = 403): HelmReply {
  return { status: code, text: JSON.stringify({ apiVersion: "v1", kind: "Status", status: "Failure", code, message }) };
}

/** The address has a random path, because client-go sends no token over plain HTTP. */
export async function withProxy<T>(options: ProxyOptions, work: (server: string) => Promise<T>): Promise<T> {
  const prefix = Buffer.from(`/${randomBytes(24).toString("hex")}`);
  const server = createServer((request, response) => {
    const { url = "" } = request;
    const urlPrefix = Buffer.from(url.slice(0, prefix.length));
    if (urlPrefix.length !== prefix.length || !timingSafeEqual(urlPrefix, prefix))
      return reply(response, errorReply("unknown caller"));
    serve(options, url.slice(prefix.length), { request, response }).catch(() => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const address = server.address();
    return await work(`http://127.0.0.1:${typeof address === "object" ? address?.port : ""}${prefix}`);
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

async function serve(
  { api, requestId, route, write }: ProxyOptions,
  url: string,
  { request, response }: { readonly request: IncomingMessage; readonly response: ServerResponse },
): Promise<void> {
  const { pathname: path, searchParams } = new URL(url, "http://127.0.0.1");
  const query = Object.fromEntries(searchParams);
  const { method, headers } = request;
  if (method === "POST" || method === "PUT" || method === "PATCH" || method === "DELETE") {
    const contentType = headers["content-type"] ?? "application/json";
    return reply(response, await write({ method, path, query, contentType, body: await buffer(request) }));
  }
  const subresource = path.startsWith("/api") ? accessOfRead(path).subresource : undefined;
  if (method !== "GET" || (subresource ?? "log") !== "log")
    return reply(response, errorReply("Helm may only read objects"));
  const routed = (await route?.(path, query)) ?? api;
  if ("status" in routed) return reply(response, routed);
  const disconnected = new AbortController();
  response.on("close", () => disconnected.abort());
  const apiRequest: ApiRequest = {
    method,
    path,
    query,
    accept: headers.accept ?? "*/*",
    deadlineMs: 30_000,
    signal: disconnected.signal,
  };
  const answer = await (discoveryPaths.test(path) ? api.as(null) : routed).open(
    requestId === undefined ? apiRequest : { ...apiRequest, requestId },
  );
  if (isRefusal(answer)) return reply(response, errorReply(answer.message));
  if (answer.kind === "no-answer") return reply(response, errorReply(answer.message, 502));
  response.writeHead(answer.status, { "content-type": answer.header("content-type") }).flushHeaders();
  await pipeline(answer.chunks, response);
}

function reply(response: ServerResponse, { status, text }: HelmReply): void {
  response.writeHead(status, { "content-type": "application/json" }).end(text);
}

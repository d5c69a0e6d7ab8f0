// The HTTP server of the health listener's thread: answers `/healthz` itself, and forwards the rest to the main loop.

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { parentPort } from "node:worker_threads";
import { listenHost } from "../../core/http/listen-host.ts";
import type { WebResponse } from "../../core/http/route.ts";
import { beatAgeMs } from "./heartbeat.ts";
import { type FromListener, healthPath, type ListenerOptions, type ToListener } from "./messages.ts";

// An import would read every export, which loads Node's whole HTTP client and takes half of this thread's start-up.
const { createServer } = process.getBuiltinModule("node:http");

/** Enough for a supervisor and a few scrapers. Further requests are rejected before they reach the main loop. */
const maxWaiting = 32;

interface PendingRequest {
  readonly response: ServerResponse;
  readonly timer: NodeJS.Timeout;
}

const waiting = new Map<number, PendingRequest>();
let lastId = 0;

function post(message: FromListener): void {
  parentPort?.postMessage(message);
}

function send(response: ServerResponse, { status, headers, body }: WebResponse): void {
  response.writeHead(status, { ...headers, "cache-control": "no-store" });
  response.end(body);
}

const plainResponse = (status: number, body: string): WebResponse => ({
  status,
  headers: { "content-type": "text/plain" },
  body,
});

function healthResponse(options: ListenerOptions): WebResponse {
  const ageMs = beatAgeMs(options.beat);
  if (ageMs <= options.hungAfterMs) return plainResponse(200, "ok\n");
  return plainResponse(503, `the main loop has been blocked for ${Math.round(ageMs / 1_000)} s\n`);
}

function timeoutResponse(options: ListenerOptions): WebResponse {
  const since = new Date(Date.now() - beatAgeMs(options.beat)).toISOString();
  const notReady = [{ part: "main loop", since, says: "The bot's main loop is blocked." }];
  return { status: 503, headers: { "content-type": "application/json" }, body: `${JSON.stringify({ notReady })}\n` };
}

function takePendingResponse(id: number): ServerResponse | null {
  const pending = waiting.get(id);
  if (pending === undefined) return null;
  clearTimeout(pending.timer);
  waiting.delete(id);
  return pending.response;
}

function forward(options: ListenerOptions, path: string, query: string, response: ServerResponse): void {
  if (waiting.size >= maxWaiting) {
    send(response, plainResponse(503, "too many requests at once\n"));
    return;
  }
  lastId += 1;
  const id = lastId;
  const timer = setTimeout(() => {
    const timedOut = takePendingResponse(id);
    if (timedOut !== null) send(timedOut, timeoutResponse(options));
  }, options.answerWithinMs);
  waiting.set(id, { response, timer });
  post({ kind: "ask", id, path, query });
}

function answer(options: ListenerOptions, request: IncomingMessage, response: ServerResponse): void {
  request.resume();
  const [path = "", query = ""] = (request.url ?? "").split("?", 2);
  if (request.method !== "GET") send(response, plainResponse(405, "only GET is allowed\n"));
  else if (path === healthPath) send(response, healthResponse(options));
  else if (options.paths.includes(path)) forward(options, path, query, response);
  else send(response, plainResponse(404, "not found\n"));
}

export function serve(options: ListenerOptions): Server {
  const server = createServer((request, response) => answer(options, request, response));
  server.headersTimeout = 5_000;
  server.requestTimeout = 10_000;
  server.maxConnections = 128;
  server.once("error", (error) => post({ kind: "not-listening", why: error.message }));
  server.listen(options.port, listenHost(options.host), () => {
    post({ kind: "listening", port: (server.address() as AddressInfo).port });
  });
  return server;
}

/** Sends the main loop's answer to a forwarded request. */
export function onMainLoopAnswer({ id, response }: ToListener): void {
  const client = takePendingResponse(id);
  if (client !== null) send(client, response);
}

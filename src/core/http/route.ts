// A minimal HTTP router whose routes take a request value and return a response value.

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Log } from "../ports/log.ts";
import { bodyBudget, type RequestBody } from "./request-body.ts";

export interface WebRequest {
  /** The raw text after the first `?`. */
  readonly query: URLSearchParams;
  /** Keyed by lower-case name. A repeated header keeps its first value. */
  readonly headers: ReadonlyMap<string, string>;
  /** "" for GET. */
  readonly body: string;
  /** The raw path segment that matched `:id`. */
  readonly id?: string;
  /** Aborts when the client has gone. */
  readonly signal?: AbortSignal;
}

export interface WebResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** Sent in place of the body, as fast as the client reads. If it throws, the connection is cut. */
  readonly stream?: AsyncIterable<Uint8Array>;
}

/** A file that is too large to hold in memory. */
export interface Download {
  /** Only letters, digits, dots and dashes. */
  readonly name: string;
  readonly bytes: number;
  readonly content: AsyncIterable<Uint8Array>;
}

export interface Route {
  readonly method: "GET" | "POST";
  /** Must match the whole path. `:id` matches any one segment. The first matching route answers. */
  readonly path: string;
  /** The default is enough for a form. */
  readonly maxBodyBytes?: number;
  /** The answer to a larger body. Default: a plain 413. */
  readonly tooLarge?: WebResponse;
  /** Called before the body is read, so that an unauthorized body takes no memory. */
  readonly refuses?: (headers: WebRequest["headers"]) => WebResponse | null;
  /** Throws only for faults. The response is then a 500 without details. */
  readonly answer: (request: WebRequest) => WebResponse | Promise<WebResponse>;
}

/** Larger than any of the bot's forms. */
const formLimit = 16_384;

/** Returns true if a route handles the request. False leaves it untouched for another handler. */
export type HttpHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Takes over the connection of a request that asks for another protocol. */
export interface UpgradeHandler {
  /** Any other request is served as if it had not asked, as are those of clients that offer HTTP/2. */
  takes(request: IncomingMessage): boolean;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
}

export function makeRouter(routes: readonly Route[], log: Log): HttpHandler {
  const served = routes.map((route) => ({ ...route, bodyOf: bodyBudget(route.maxBodyBytes ?? formLimit) }));
  return (request, response) => {
    const [path = "", query = ""] = splitOnce(request.url ?? "");
    const route = served.find((each) => each.method === request.method && matchRoute(each, path) !== null);
    if (route === undefined) return false;
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    const sent = route.bodyOf(request);
    handle(
      route,
      { request, sent },
      { query: new URLSearchParams(query), signal: closed.signal, ...matchRoute(route, path) },
    )
      .finally(sent.release)
      .catch((error: unknown): WebResponse => {
        log.error("page failed", { path, error: error instanceof Error ? error : undefined });
        return plainResponse(500, "internal error: see the bot's log\n");
      })
      .then(async ({ status, headers, body, stream }) => {
        response.writeHead(status, headers);
        if (stream === undefined) response.end(body);
        else await pipeline(stream, response);
      })
      .catch((error: unknown) => {
        log.warn("response could not be sent", { path, error: error instanceof Error ? error : undefined });
        response.destroy();
      });
    return true;
  };
}

export function plainResponse(status: number, body: string): WebResponse {
  return { status, headers: { "content-type": "text/plain" }, body };
}

function matchRoute(route: Route, path: string): Pick<WebRequest, "id"> | null {
  const [before = "", after] = route.path.split(":id");
  if (after === undefined) return path === before ? {} : null;
  const id = path.slice(before.length, path.length - after.length);
  return path === `${before}${id}${after}` && /^[^/]+$/.test(id) ? { id } : null;
}

async function handle(
  route: Route,
  { request, sent }: { readonly request: IncomingMessage; readonly sent: RequestBody },
  base: Omit<WebRequest, "headers" | "body">,
): Promise<WebResponse> {
  const headers = readHeaders(request);
  const refused = route.refuses?.(headers) ?? null;
  if (route.method === "GET" || refused !== null) request.resume();
  if (refused !== null) return refused;
  const body = route.method === "GET" ? "" : await sent.read();
  if (body === "busy") return busyResponse;
  if (body !== "too-large") return route.answer({ ...base, headers, body: body.toString() });
  return (
    route.tooLarge ??
    plainResponse(413, `request body too large: the limit is ${route.maxBodyBytes ?? formLimit} bytes\n`)
  );
}

const busyResponse: WebResponse = {
  status: 503,
  headers: { "content-type": "text/plain", "retry-after": "2" },
  body: "other large requests are being read: try again\n",
};

function readHeaders(request: IncomingMessage): ReadonlyMap<string, string> {
  const all = Object.entries(request.headersDistinct);
  return new Map(all.flatMap(([name, values]) => (values?.[0] === undefined ? [] : [[name, values[0]]])));
}

function splitOnce(url: string): readonly string[] {
  const at = url.indexOf("?");
  return at === -1 ? [url] : [url.slice(0, at), url.slice(at + 1)];
}

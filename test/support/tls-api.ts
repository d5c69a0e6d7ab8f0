// A JSON server on loopback, over HTTPS with its own CA or over plain HTTP: the base of the fake external systems.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";

export interface ApiCall {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage["headers"];
  readonly body: unknown;
}

export interface ApiAnswer {
  readonly status: number;
  readonly body?: unknown;
  /** Sent as it is, in place of the body. */
  readonly text?: string;
  readonly bytes?: Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * `cut-before`: the connection breaks before the call is done; `cut-after`: after it was done, before the answer; `cut-within`: in the
 * middle of the answer.
 */
export type ApiFault = ApiAnswer | "cut-before" | "cut-after" | "cut-within";

export interface FakeApi {
  readonly url: string;
  readonly calls: readonly ApiCall[];
  /** The next call that fits is answered so. */
  failNext(method: string, trouble: ApiFault): void;
  stop(): Promise<void>;
}

export interface TlsApi extends FakeApi {
  readonly ca: string;
}

/** Their names differ, so that a client can trust several. */
let authorities = 0;

/** Its certificate is for 127.0.0.1 and for `hosts`. */
export async function startTlsApi(
  answer: (call: ApiCall) => ApiAnswer,
  hosts: readonly string[] = [],
): Promise<TlsApi> {
  const validity = validAround(new Date());
  const authority = newAuthority(`test ${++authorities}`, validity);
  const leaf = issue(authority, { commonName: "stand-in", use: "server", ips: ["127.0.0.1"], hosts }, validity);
  const server = createTlsServer({ key: leaf.keyPem, cert: leaf.certificatePem });
  return { ...(await serveOn(server, "https", answer)), ca: authority.certificatePem };
}

/** For stories with hundreds of calls. The bot connects anew for each, and a handshake costs more than the call. */
export function startPlainApi(answer: (call: ApiCall) => ApiAnswer): Promise<FakeApi> {
  return serveOn(createServer(), "http", answer);
}

async function serveOn(server: Server, scheme: string, answer: (call: ApiCall) => ApiAnswer): Promise<FakeApi> {
  const calls: ApiCall[] = [];
  const troubles: { readonly method: string; readonly trouble: ApiFault }[] = [];
  server.on("request", (request, response) => void serve(request, response));
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const call = await callOf(request);
    calls.push(call);
    const index = troubles.findIndex(({ method }) => method === call.method);
    const [found] = index < 0 ? [] : troubles.splice(index, 1);
    if (found?.trouble === "cut-before") return void request.socket.destroy();
    const {
      status,
      body,
      text: plain,
      bytes,
      headers,
    } = typeof found?.trouble === "object" ? found.trouble : answer(call);
    if (found?.trouble === "cut-after") return void request.socket.destroy();
    const text = bytes ?? plain ?? (body === undefined ? "" : JSON.stringify(body));
    const isCut = found?.trouble === "cut-within";
    response.writeHead(status, {
      "content-type": "application/json",
      ...headers,
      ...(isCut ? { "content-length": String(text.length + 1) } : {}),
    });
    if (isCut) response.write(text.slice(0, text.length / 2), () => request.socket.destroy());
    else response.end(text);
  }
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", () => resolve()));
  return {
    url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    failNext: (method, trouble) => void troubles.push({ method, trouble }),
    async stop() {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

async function callOf(request: IncomingMessage): Promise<ApiCall> {
  const url = new URL(request.url ?? "/", "https://here");
  const chunks: Uint8Array[] = [];
  for await (const chunk of request) chunks.push(chunk as Uint8Array);
  const text = Buffer.concat(chunks).toString("utf8");
  const isForm = request.headers["content-type"] === "application/x-www-form-urlencoded";
  return {
    method: request.method ?? "GET",
    path: decodeURIComponent(url.pathname),
    query: url.searchParams,
    headers: request.headers,
    body: isForm
      ? Object.fromEntries(new URLSearchParams(text))
      : text === ""
        ? undefined
        : (JSON.parse(text) as unknown),
  };
}

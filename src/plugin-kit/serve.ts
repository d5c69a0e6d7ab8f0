// Serves a plugin's fake over HTTP on loopback, so that calls go through the bot's own client.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { tryJson } from "../core/json/read-json.ts";
import type { FakeAnswer, FakeCall } from "./types.ts";

/** `cut` closes the connection without an answer. */
export type Handler = (call: FakeCall) => FakeAnswer | Promise<FakeAnswer | "cut">;

export interface ServedFake {
  readonly url: string;
  stop(): void;
}

/** If the fake throws, `onError` gets that and the caller gets a 500. */
export async function serveFake(handle: Handler, onError: (error: unknown) => void): Promise<ServedFake> {
  const server = createServer(async (request, response) => {
    try {
      const call = await readCall(request);
      const answer = await handle(call);
      if (answer === "cut") return void response.destroy();
      if (!Number.isInteger(answer?.status))
        throw new Error(`The fake gave no status for ${call.method} ${call.path}.`);
      const body = answer.text ?? JSON.stringify(answer.body);
      response.setHeader("content-type", answer.text === undefined ? "application/json" : "text/plain; charset=utf-8");
      response.writeHead(answer.status, { ...answer.headers, connection: "close" }).end(body);
    } catch (error) {
      onError(error);
      response.writeHead(500).end();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => server.close().closeAllConnections(),
  };
}

async function readCall(request: IncomingMessage): Promise<FakeCall> {
  const { pathname, searchParams } = new URL(`http://127.0.0.1${request.url}`);
  return {
    method: request.method ?? "GET",
    path: pathname,
    segments: pathname.split("/").slice(1).map(decodeURIComponent),
    query: Object.fromEntries(searchParams),
    headers: request.headers,
    body: tryJson(await text(request)) ?? null,
  };
}

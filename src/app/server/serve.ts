// The web server for Socket Mode. In HTTP mode the same routes are served beside Slack's own path.

import type { RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { listenHost } from "../../core/http/listen-host.ts";
import type { HttpHandler, UpgradeHandler } from "../../core/http/route.ts";
import { createServerWithUpgrades } from "../../core/http/server.ts";

export interface WebServer {
  readonly port: number;
  close(): Promise<void>;
}

/** Throws when the port is taken. */
export async function serveWeb(input: {
  readonly host: string;
  readonly port: number;
  readonly answer: HttpHandler;
  readonly upgrades?: readonly UpgradeHandler[];
}): Promise<WebServer> {
  const listener: RequestListener = (request, response) => {
    if (input.answer(request, response)) return;
    request.resume();
    response.writeHead(404, { "content-type": "text/plain" });
    response.end("not found\n");
  };
  const server = createServerWithUpgrades({}, listener, input.upgrades);
  server.headersTimeout = 5_000;
  server.requestTimeout = 10_000;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(input.port, listenHost(input.host), () => resolve());
  });
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      await closed;
    },
  };
}

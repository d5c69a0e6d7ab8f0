// Creates an HTTP server that hands some connections over to their own handlers.

import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerOptions } from "node:http";
import type { UpgradeHandler } from "./route.ts";

/** Closing the server does not close a connection that was handed over. Its handler must. */
export function createServerWithUpgrades(
  options: ServerOptions,
  listener: RequestListener,
  upgrades: readonly UpgradeHandler[] = [],
): Server {
  const findHandler = (request: IncomingMessage) => upgrades.find((handler) => handler.takes(request));
  const shouldUpgradeCallback = (request: IncomingMessage): boolean => findHandler(request) !== undefined;
  const server = createServer({ ...options, shouldUpgradeCallback }, listener);
  if (upgrades.length === 0) return server;

  return server.on("upgrade", (request, socket, head) => {
    const handler = findHandler(request);
    if (handler === undefined) socket.destroy();
    else handler.upgrade(request, socket, head);
  });
}

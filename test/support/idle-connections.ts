// Turns off Node's default time-out for idle connections in the HTTP servers of this process.
// A client stops reusing a connection a second before the server ends it. If the process waits longer than that for a CPU,
// the server ends a connection that has just been reused, and the request fails with ECONNRESET.
import { subscribe } from "node:diagnostics_channel";
import { Server } from "node:http";

const defaultTimeoutMs = new Server().keepAliveTimeout;

subscribe("http.server.request.start", (message) => {
  const { server } = message as { server: Server };
  if (server.keepAliveTimeout === defaultTimeoutMs) server.keepAliveTimeout = 0;
});

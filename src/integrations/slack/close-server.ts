// Shuts down an HTTP server gracefully: requests in progress are answered, and idle connections are closed.
import type { Server } from "node:http";
import { withTimeout } from "../../core/async/timeout.ts";
import type { Clock } from "../../core/ports/clock.ts";

/** Slack waits three seconds for an acknowledgement, so a later one is useless. */
export const acknowledgedWithinMs = 3_000;
const pollMs = 50;

/** Keep-alive connections would hold the server open forever. */
export async function closeServer(server: Server, clock: Clock): Promise<void> {
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  const finished = new AbortController();
  const closeIdleUntilFinished = async (): Promise<void> => {
    while (!finished.signal.aborted) {
      server.closeIdleConnections();
      await clock.wait(pollMs, finished.signal);
    }
  };
  const closing = closeIdleUntilFinished();
  await withTimeout(clock, acknowledgedWithinMs, closed, () => undefined);
  finished.abort();
  await closing;
  server.closeAllConnections();
}

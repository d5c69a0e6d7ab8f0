// Drops and reopens the connections to an unresponsive Redis, so that the queue follows a failover.
import type { Cluster, Redis } from "ioredis";

/**
 * Otherwise connections to a dead machine last until the TCP timeout, a quarter of an hour, long after another was
 * promoted. Drops only established connections: ioredis never recovers one that is ended while it asks the sentinels.
 */
export function forceReconnect(clients: readonly (Redis | Cluster)[]): void {
  for (const client of clients) if (client.status === "ready" || client.status === "connect") client.disconnect(true);
}

/** Whether the command timed out, rather than got an error reply. */
export function isCommandTimeout(error: unknown): boolean {
  return error instanceof Error && /^Command timed out$/.test(error.message);
}

// Runs work on one PostgreSQL connection of its own, outside the store.

import pg from "pg";
import type { Log } from "../../core/ports/log.ts";
import type { LocalClock } from "./clock.ts";
import { cannotConnect } from "./refusals.ts";
import { beginSession, type PostgresSettings } from "./session.ts";
import { poolConfig } from "./settings.ts";

export interface PostgresOptions {
  readonly settings: PostgresSettings;
  /** The variable that the address came from, for messages. */
  readonly name: string;
  readonly local: LocalClock;
  readonly log: Log;
}

const closeTimeoutMs = 2_000;

/** Start-up does much at once, and a busy process must not be mistaken for a database that is down. */
const firstConnectionMs = 10_000;

/** Runs `work` on its own connection with long timeouts, for inspecting, migrating and moving. */
export async function withOwnConnection<T>(
  { settings, name, local }: Pick<PostgresOptions, "settings" | "name" | "local">,
  work: (client: pg.Client) => Promise<T>,
): Promise<T> {
  const { address, connectWithinMs } = settings;
  const firstWithinMs = Math.max(connectWithinMs, firstConnectionMs);
  const longTimeouts = { ...settings, answerWithinMs: 600_000, lockWithinMs: 60_000, idleWithinMs: 60_000 };
  const client = new pg.Client({
    ...poolConfig(longTimeouts, { max: 1, pipeline: true }),
    connectionTimeoutMillis: firstWithinMs,
  });
  // An error between statements surfaces with the next statement.
  client.on("error", () => undefined);
  try {
    await client.connect();
    await beginSession(client, { ...longTimeouts, connectWithinMs: firstWithinMs });
  } catch (error) {
    await closeWithTimeout(client, local);
    throw cannotConnect(error, address, name);
  }
  try {
    return await work(client);
  } finally {
    await closeWithTimeout(client, local);
  }
}

/** Does not wait for an unanswered close: the sockets end with the process. */
export async function closeWithTimeout(conn: { end(): Promise<void> }, clock: Pick<LocalClock, "wait">): Promise<void> {
  const stop = new AbortController();
  const end = conn.end().catch(() => undefined);
  await Promise.race([end.finally(() => stop.abort()), clock.wait(closeTimeoutMs, stop.signal)]);
}

// What holds on each connection for as long as it lasts: set after connecting, since a pooler takes no such words while it connects.
import pg, { type ClientBase } from "pg";
import type { Address } from "./address.ts";

/** Asked in turn so often: other clients of the pooler may take the connection in between. */
const rounds = 3;
const whichProcess = "SELECT pg_backend_pid() AS pid";

/** Whether a pooler in between lends the server's connections for single transactions: what is set on one would be lost. */
export async function sharesConnections(
  one: Pick<ClientBase, "query">,
  other: Pick<ClientBase, "query">,
): Promise<boolean> {
  const pidOf = async (client: Pick<ClientBase, "query">) =>
    (await client.query<{ pid: unknown }>(whichProcess)).rows[0]?.pid;
  const first = await pidOf(one);
  for (let round = 0; round < rounds; round += 1)
    // A session has a process of the server's for itself, and keeps it.
    if ((await pidOf(other)) === first || (await pidOf(one)) !== first) return true;
  return false;
}

export interface PostgresSettings {
  readonly address: Address;
  /** All of this process; one of them writes. At least 2. */
  readonly connections: number;
  /** A connection, or a free one of the pool, must be there within this. */
  readonly connectWithinMs: number;
  /** A statement must be answered within this, by the server's and by our own clock. */
  readonly answerWithinMs: number;
  /** So long others may write before one gives up waiting for them. */
  readonly lockWithinMs: number;
  /** So long a transaction may stand still before the server ends it: a stopped process must not hold up the others. */
  readonly idleWithinMs: number;
}

/**
 * PgBouncer refuses a connection whose startup packet names a parameter that it does not track (pgbouncer.org/config.html,
 * `ignore_startup_parameters`), and drops it when told to ignore it: the server would never hear of these deadlines.
 */
export async function beginSession(
  client: Pick<ClientBase, "query">,
  { connectWithinMs, answerWithinMs, lockWithinMs, idleWithinMs }: Omit<PostgresSettings, "address" | "connections">,
): Promise<void> {
  const deadlines = {
    text: `SELECT set_config('statement_timeout', $1, false), set_config('lock_timeout', $2, false),
      set_config('idle_in_transaction_session_timeout', $3, false)`,
    values: [answerWithinMs, lockWithinMs, idleWithinMs].map(String),
    // A pooler answers by itself, and lets the first statement wait for a connection of the server's.
    query_timeout: connectWithinMs,
  };
  try {
    await client.query(deadlines);
  } catch (error) {
    // A pooler that has none of the server's connections left reads nothing meanwhile, a goodbye neither.
    if (client instanceof pg.Client) client.connection.stream.destroy();
    if (!(error instanceof Error) || error.message !== "Query read timeout") throw error;
    throw new Error(
      `it gave no connection within ${connectWithinMs} ms; if a pooler is in between, its pool is full (default_pool_size)`,
      { cause: error },
    );
  }
}

// Sets a PostgreSQL session's timeouts after connecting, and detects a pooler in transaction mode.
import type { Client, ClientBase } from "pg";
import type { Address } from "./address.ts";

/** Checked this many times, since other clients of the pooler may take the connection in between. */
const rounds = 3;
const backendPidSql = "SELECT pg_backend_pid() AS pid";

/** Whether a pooler assigns server connections per transaction, which would lose session settings. */
export async function sharesConnections(
  client1: Pick<ClientBase, "query">,
  client2: Pick<ClientBase, "query">,
): Promise<boolean> {
  const pidOf = async (client: Pick<ClientBase, "query">) =>
    (await client.query<{ pid: unknown }>(backendPidSql)).rows[0]?.pid;
  const first = await pidOf(client1);
  for (let round = 0; round < rounds; round += 1)
    // A real session has its own server process, and keeps it.
    if ((await pidOf(client2)) === first || (await pidOf(client1)) !== first) return true;
  return false;
}

export interface PostgresSettings {
  readonly address: Address;
  /** This process's total, of which one writes. At least 2. */
  readonly connections: number;
  /** The timeout for a new connection, or for a free one from the pool. */
  readonly connectWithinMs: number;
  /** The statement timeout, enforced by both the server and the client. */
  readonly answerWithinMs: number;
  /** How long to wait for other writers' locks. */
  readonly lockWithinMs: number;
  /** How long a transaction may idle before the server ends it. A stalled process must not block the others. */
  readonly idleWithinMs: number;
}

/**
 * PgBouncer refuses a connection whose startup packet names a parameter that it does not track (pgbouncer.org/config.html,
 * `ignore_startup_parameters`), and drops it when told to ignore it: the server would never hear of these deadlines.
 */
export async function beginSession(
  client: Pick<ClientBase, "query"> & Partial<Pick<Client, "connection">>,
  { connectWithinMs, answerWithinMs, lockWithinMs, idleWithinMs }: Omit<PostgresSettings, "address" | "connections">,
): Promise<void> {
  const deadlines = {
    text: `SELECT set_config('statement_timeout', $1, false), set_config('lock_timeout', $2, false),
      set_config('idle_in_transaction_session_timeout', $3, false), set_config('bytea_output', 'hex', false)`,
    values: [answerWithinMs, lockWithinMs, idleWithinMs].map(String),
    // A pooler accepts the connection itself, and makes the first statement wait for a server connection.
    query_timeout: connectWithinMs,
  };
  try {
    await client.query(deadlines);
  } catch (error) {
    // A pooler without free server connections reads nothing, not even a close.
    client.connection?.stream.destroy();
    if (!(error instanceof Error) || error.message !== "Query read timeout") throw error;
    throw new Error(
      `it gave no connection within ${connectWithinMs} ms; if a pooler is in between, its pool is full (default_pool_size)`,
      { cause: error },
    );
  }
}

// Timeouts and pool size for PostgreSQL.
import type { PoolConfig } from "pg";
import { typeParser } from "./dialect.ts";
import { beginSession, type PostgresSettings } from "./session.ts";

/** Lets the server's timeout fire first, since that keeps the connection usable. */
const graceMs = 500;

export function poolConfig(
  settings: PostgresSettings,
  input: { readonly max: number; readonly pipeline: boolean },
): PoolConfig {
  const { address, connectWithinMs, answerWithinMs } = settings;
  const { host, port, database, user, password, tls, applicationName } = address;
  return {
    host,
    port,
    database,
    user,
    password,
    application_name: applicationName,
    ssl: tls ?? false,
    max: input.max,
    pipeline: input.pipeline,
    connectionTimeoutMillis: connectWithinMs,
    query_timeout: answerWithinMs + graceMs,
    onConnect: (client) => beginSession(client, settings),
    keepAlive: true,
    idleTimeoutMillis: 60_000,
    client_encoding: "UTF8",
    types: { getTypeParser: (type: number) => typeParser(type) },
  };
}

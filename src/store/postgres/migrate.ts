// Applies the pending migrations to PostgreSQL: one replica at a time, and each in its own transaction.
import type { Client } from "pg";
import { type LoadKeys, type Migration, migrationsTable, requireKnownMigrations, rewriteRows } from "../migrate.ts";
import type { Statement } from "../worker-messages.ts";
import { toPostgresDdl } from "./dialect.ts";
import { command, send, sendOne } from "./send.ts";

/** "counters" in ASCII: any number that no other program takes in this database. */
export const lockNumber = "7165066875049337459";
const timeouts: readonly Statement[] = [
  command("SET LOCAL lock_timeout = '60s'"),
  command("SET LOCAL statement_timeout = 0"),
  command("SET LOCAL idle_in_transaction_session_timeout = '60s'"),
];
const takeLock = command(`SELECT pg_advisory_xact_lock(${lockNumber})`);

/** Holds the lock until the transaction of `client` ends; others that migrate or move wait. */
export async function beginWithMigrationLock(client: Client): Promise<void> {
  await send(client, [command("BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE"), ...timeouts, takeLock]);
}

/** Returns the pending migrations, in order. Throws if the database was written by a newer version. */
export async function readPendingMigrations(client: Client, list: readonly Migration[]): Promise<readonly Migration[]> {
  const table = await sendOne(client, command("SELECT to_regclass('migrations')::text AS name"));
  if (table.rows[0]?.name === null) return list;
  const { rows } = await sendOne(client, command("SELECT name FROM migrations ORDER BY name"));
  const applied = new Set(rows.map(({ name }) => String(name)));
  requireKnownMigrations(applied, list);
  return list.filter(({ name }) => !applied.has(name));
}

export interface MigrationRun {
  readonly now: number;
  readonly loadKeys: LoadKeys;
}

/** Returns the names of the migrations that it applied. Idempotent; concurrent calls wait for each other. */
export async function applyMigrations(
  client: Client,
  list: readonly Migration[],
  run: MigrationRun,
): Promise<readonly string[]> {
  const done: string[] = [];
  for (;;) {
    const next = await applyNext(client, list, run);
    if (next === null) return done;
    done.push(next);
  }
}

async function applyNext(client: Client, list: readonly Migration[], run: MigrationRun): Promise<string | null> {
  try {
    await beginWithMigrationLock(client);
    const [next] = await readPendingMigrations(client, list);
    if (next === undefined) {
      await send(client, [command("ROLLBACK")]);
      return null;
    }
    if (next.rewrite !== undefined && (await isBotRunning(client))) throw new Error(stopReplicasText);
    await send(client, migrationStatements(next, run.now));
    await rewriteRows(next, (statements) => send(client, statements), run.loadKeys);
    await send(client, [command("COMMIT")]);
    return next.name;
  } catch (error) {
    await send(client, [command("ROLLBACK")]).catch(() => undefined);
    throw error;
  }
}

/** A replica of the earlier version could not read the new rows, and would go on writing old ones. */
const stopReplicasText =
  "This upgrade rewrites stored rows, and a replica of an earlier version still runs. Stop every replica, then start this version. One that was killed counts as running for twelve seconds.";

/** While any replica runs, one of them holds the lease for sending messages. */
export async function isBotRunning(client: Client): Promise<boolean> {
  const live = command("SELECT name FROM leases WHERE until > extract(epoch FROM clock_timestamp()) * 1000");
  return (await sendOne(client, live)).rows.length > 0;
}

export function migrationStatements({ name, statements }: Migration, now: number): readonly Statement[] {
  return [
    ...[migrationsTable, ...statements].map((sql) => command(toPostgresDdl(sql))),
    { sql: "INSERT INTO migrations (name, applied_at) VALUES (?, ?)", params: [name, now], mustChange: 1 },
  ];
}

// Applies the pending migrations to the SQLite database, each in its own transaction.
import type { StoreKeys } from "./encryption.ts";
import { type Send, type Session, withinTransaction } from "./session.ts";
import { sqliteSession } from "./sqlite-session.ts";
import type { WorkerClient } from "./worker-client.ts";

export interface Migration {
  /** The name identifies the migration and sets its order, e.g. `0001-first-tables`. */
  readonly name: string;
  /** SQL that SQLite and PostgreSQL both know. */
  readonly statements: readonly string[];
  /**
   * Code that changes stored rows, after the statements and in their transaction. A restore makes a backup's tables
   * without it, so it must not change their shape. On PostgreSQL it starts only while no replica runs.
   */
  readonly rewrite?: (context: RewriteContext) => Promise<void>;
}

export interface RewriteContext {
  readonly send: Send;
  /** A new store has no rows, and must get no key from a migration. So ask only when a row needs it. */
  readonly keys: () => Promise<StoreKeys>;
}

export type LoadKeys = (session: Session) => Promise<StoreKeys>;

/** Call it inside the migration's transaction. */
export async function rewriteRows({ rewrite }: Migration, send: Send, loadKeys: LoadKeys): Promise<void> {
  let keys: Promise<StoreKeys> | undefined;
  await rewrite?.({ send, keys: () => (keys ??= loadKeys(withinTransaction(send))) });
}

export interface MigrateOptions {
  readonly now: number;
  /** Throws a readable error if there is too little space to rewrite the existing tables. */
  readonly requireFreeSpace: () => void;
  readonly loadKeys: LoadKeys;
}

export const migrationsTable =
  "CREATE TABLE IF NOT EXISTS migrations (name TEXT NOT NULL PRIMARY KEY, applied_at BIGINT NOT NULL)";

/** Idempotent. Throws if the database was written by a newer version. */
export async function migrate(
  worker: WorkerClient,
  list: readonly Migration[],
  { now, requireFreeSpace, loadKeys }: MigrateOptions,
): Promise<void> {
  const applied = await readApplied(worker);
  requireKnownMigrations(applied, list);
  const pending = list.filter(({ name }) => !applied.has(name));
  if (applied.size > 0 && pending.length > 0) requireFreeSpace();

  const { send, transact } = sqliteSession(worker);
  for (const migration of pending)
    await transact(async () => {
      await send([
        ...migration.statements.map((sql) => ({ sql, params: [] })),
        { sql: "INSERT INTO migrations (name, applied_at) VALUES (?, ?)", params: [migration.name, now] },
      ]);
      await rewriteRows(migration, send, loadKeys);
    });
}

export async function readApplied(worker: WorkerClient): Promise<ReadonlySet<string>> {
  const read = await worker.send({
    to: "writer",
    begin: false,
    end: "none",
    statements: [
      { sql: migrationsTable, params: [] },
      { sql: "SELECT name FROM migrations ORDER BY name", params: [] },
    ],
  });
  return new Set(read[1]?.rows.map((row) => String(row.name)) ?? []);
}

/** Throws if a newer version has migrated the database. */
export function requireKnownMigrations(applied: ReadonlySet<string>, list: readonly Migration[]): void {
  const known = new Set(list.map((migration) => migration.name));
  const unknown = [...applied].filter((name) => !known.has(name));
  if (unknown.length === 0) return;
  throw new Error(
    `the database has tables of a newer version (${unknown.join(", ")}): start that version, or restore a backup`,
  );
}

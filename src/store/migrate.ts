// Applies the pending migrations to the SQLite database, each in its own transaction.
import type { WorkerClient } from "./worker-client.ts";

export interface Migration {
  /** The name identifies the migration and sets its order, e.g. `0001-first-tables`. */
  readonly name: string;
  /** SQL that SQLite and PostgreSQL both know. */
  readonly statements: readonly string[];
}

export interface MigrateOptions {
  readonly now: number;
  /** Throws a readable error if there is too little space to rewrite the existing tables. */
  readonly requireFreeSpace: () => void;
}

export const migrationsTable =
  "CREATE TABLE IF NOT EXISTS migrations (name TEXT NOT NULL PRIMARY KEY, applied_at BIGINT NOT NULL)";

/** Idempotent. Throws if the database was written by a newer version. */
export async function migrate(
  worker: WorkerClient,
  list: readonly Migration[],
  { now, requireFreeSpace }: MigrateOptions,
): Promise<void> {
  const applied = await readApplied(worker);
  requireKnownMigrations(applied, list);
  const pending = list.filter(({ name }) => !applied.has(name));
  if (applied.size > 0 && pending.length > 0) requireFreeSpace();
  for (const migration of pending) {
    await worker.send({
      to: "writer",
      begin: true,
      end: "commit",
      statements: [
        ...migration.statements.map((sql) => ({ sql, params: [] })),
        { sql: "INSERT INTO migrations (name, applied_at) VALUES (?, ?)", params: [migration.name, now] },
      ],
    });
  }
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

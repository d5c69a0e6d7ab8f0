// The tables that a store has after some of the migrations. A backup keeps the version of the store it was taken from.
import { DatabaseSync } from "node:sqlite";
import { type Migration, migrationsTable, requireKnownMigrations } from "../migrate.ts";
import { migrations } from "../migrations/index.ts";
import { readTables, type StoredTable } from "../offline.ts";

export type TableShape = Pick<StoredTable, "name" | "columns" | "keys">;

export interface Schema {
  readonly migrations: readonly Migration[];
  /** Tables that others refer to come first. */
  readonly tables: readonly TableShape[];
}

/** Throws if a name is that of a newer version's migration. */
export function schemaAfter(names: readonly string[]): Schema {
  requireKnownMigrations(new Set(names), migrations);
  const applied = migrations.filter(({ name }) => names.includes(name));
  const database = new DatabaseSync(":memory:");
  try {
    createTables(database, applied, 0);
    const tables = readTables(database).map(({ name, columns, keys }) => ({ name, columns, keys }));
    return { migrations: applied, tables };
  } finally {
    database.close();
  }
}

export function createTables(database: DatabaseSync, list: readonly Migration[], now: number): void {
  database.exec(migrationsTable);
  for (const { name, statements } of list) {
    for (const sql of statements) database.exec(sql);
    database.prepare("INSERT INTO migrations (name, applied_at) VALUES (?, ?)").run(name, now);
  }
}

export const columnList = (columns: readonly string[]): string => columns.map((column) => `"${column}"`).join(", ");

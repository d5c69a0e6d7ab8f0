// Lists and applies PostgreSQL migrations without opening a store, for the command line.
import { type KeyContext, loadStoreKeys } from "../key-fingerprint.ts";
import type { LoadKeys, Migration } from "../migrate.ts";
import { migrations } from "../migrations/index.ts";
import { toPostgresDdl } from "./dialect.ts";
import { applyMigrations, readPendingMigrations } from "./migrate.ts";
import { explainMissingRights } from "./open.ts";
import { vacuumTablesIfDue } from "./rewrite-session.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

type Options = Pick<PostgresOptions, "settings" | "name" | "local">;

/**
 * The pending migrations, in PostgreSQL's SQL; changes nothing. Throws if a newer version has migrated the database.
 */
export async function pendingMigrations(options: Options): Promise<readonly Migration[]> {
  const pending = await withOwnConnection(options, (client) => readPendingMigrations(client, migrations));
  return pending.map((migration) => ({ ...migration, statements: migration.statements.map(toPostgresDdl) }));
}

/** Returns the names of the migrations that it applied. Idempotent. */
export function migrateDatabase(options: Options, now: number, keys: KeyContext): Promise<readonly string[]> {
  const loadKeys: LoadKeys = (session) => loadStoreKeys(session, keys);
  return withOwnConnection(options, async (client) => {
    const applied = await applyMigrations(client, migrations, { now, loadKeys }).catch((error: unknown) => {
      throw explainMissingRights(error, options.settings.address) ?? error;
    });
    await vacuumTablesIfDue(client, keys.log);
    return applied;
  });
}

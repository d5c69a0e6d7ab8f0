// Checks that the configured store (SQLite or PostgreSQL) is the one that holds the bot's history.
// The bot never starts empty while its history is elsewhere or still to be migrated.
import type { Config } from "../core/config/config.ts";
import type { Log } from "../core/ports/log.ts";
import type { AuditHead } from "../store/backend.ts";
import { findMoveTarget, markMoved, movedFile } from "../store/moved.ts";
import { hasStore, storedHead } from "../store/offline.ts";
import type { ConnectedDatabase } from "../store/postgres/open.ts";

export interface Stores {
  readonly config: Pick<Config, "dataDirectory" | "database">;
  /** null if the store is a file in the data directory. */
  readonly database: Pick<ConnectedDatabase, "where" | "head" | "holds"> | null;
  readonly log: Log;
}

interface CheckedStore extends Pick<Stores, "config"> {
  readonly database: Pick<ConnectedDatabase, "where" | "head"> | null;
}

/** The head of the audit log to continue; null for a new log. Throws if the history is in the other store. */
export async function readCheckedAuditHead(stores: Stores): Promise<AuditHead | null> {
  const { config, database, log } = stores;
  const { dataDirectory: directory } = config;
  const why = await checkRightStore(stores);
  if (why !== null) throw new Error(why);
  if (database === null) return storedHead(directory);
  const databaseHead = await database.head();
  if (databaseHead === null || findMoveTarget(directory) !== null) return databaseHead;
  const fileHead = storedHead(directory);
  // Either a migration was interrupted at its very end, or the history began in the database.
  if (fileHead === null || (await database.holds(fileHead))) markMoved(directory, database.where);
  else log.warn("the data directory holds a store.db that is not used", { directory, records: fileHead.size });
  return databaseHead;
}

/** Says where the history is and what to do; null if this is the right store. */
export async function checkRightStore({ config, database }: CheckedStore): Promise<string | null> {
  const { dataDirectory: directory } = config;
  const movedLocation = findMoveTarget(directory);
  if (database === null) return movedLocation === null ? null : formatStoreMoved(config, movedLocation);
  if ((await database.head()) !== null) return null;
  if (movedLocation !== null) return formatEmptyDatabase(directory, movedLocation, database.where);
  const fileHead = storedHead(directory);
  return fileHead === null ? null : formatMigrationNeeded(directory, fileHead, database.where);
}

export function formatStoreMoved({ dataDirectory, database }: Stores["config"], where: string): string {
  return `The store of ${dataDirectory} is in ${where}: set ${database.urlEnv} to the address of that database, then restart. ${formatUndoHint(dataDirectory)}`;
}

function formatUndoHint(directory: string): string {
  if (hasStore(directory)) return "To use the store.db that is there instead, remove store.moved.";
  const backupFile = movedFile(directory);
  if (backupFile === null) return startEmptyHint;
  return `To go back to the state before the migration, rename ${backupFile} there to store.db and remove store.moved.`;
}

function formatMigrationNeeded(directory: string, { size }: AuditHead, where: string): string {
  return `${directory} holds ${size} audit log entries, and the database ${where} is empty. To copy them there: countersign migrate-to-postgres. ${startEmptyHint}`;
}

function formatEmptyDatabase(directory: string, movedLocation: string, where: string): string {
  return `The store of ${directory} is in ${movedLocation}, but the database ${where} is empty: set the address of the right one. ${startEmptyHint}`;
}

const startEmptyHint =
  "To start with an empty store, set dataDirectory and audit.checkpoints to two empty directories.";

// Reads the SQLite store of a stopped bot without opening it for writing. Nothing is migrated, created or changed.

import { accessSync, constants, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import type { StoredLine } from "../core/ports/store.ts";
import type { AuditHead } from "./backend.ts";
import { readFreeBytes } from "./faults.ts";
import type { Row } from "./worker-messages.ts";

/** Whether a live process holds the data directory. A bot that starts meanwhile waits for this read to end. */
export function isInUse(directory: string): boolean {
  const file = join(directory, "store.lock");
  if (!existsSync(file)) return false;
  requireReadable(file);
  const lock = new DatabaseSync(file, { readOnly: true, timeout: 0 });
  try {
    lock.prepare("SELECT COUNT(*) FROM sqlite_schema").get();
    return false;
  } catch (error) {
    if (error instanceof Error && /database is locked/.test(error.message)) return true;
    throw error;
  } finally {
    lock.close();
  }
}

export function hasStore(directory: string): boolean {
  return existsSync(join(directory, "store.db"));
}

/** Whether it is a snapshot or a copy: no bot runs on it, and it is read-only or another user's. */
export function isSnapshot(directory: string): boolean {
  if (!hasStore(directory) || isInUse(directory)) return false;
  return !canAccess(directory, constants.W_OK) || statSync(join(directory, "store.db")).uid !== process.getuid?.();
}

function canAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

function requireReadable(file: string): void {
  if (!canAccess(file, constants.R_OK))
    throw new Error(`No permission to read ${file}: run this command as the bot's user, or make the file readable.`);
}

/**
 * SQLite keeps its WAL index in a file next to the database, even for readers. For a snapshot it must create none, and on a
 * full disk it can't: the index is then in memory, nothing is locked, and data that is only in the WAL is still read.
 */
export function openOffline(directory: string): DatabaseSync {
  const file = join(directory, "store.db");
  requireReadable(file);
  if (isSnapshot(directory) || isStoppedOnFullDisk(directory)) return openUnlocked(file);
  return new DatabaseSync(file, { readOnly: true, timeout: 1_000 });
}

/** Far more than the index needs, and far less than a bot needs to write. */
const indexRoomBytes = 1024 * 1024;

function isStoppedOnFullDisk(directory: string): boolean {
  return readFreeBytes(directory) < indexRoomBytes && !isInUse(directory);
}

/** Only for a file that nobody writes. */
export function openUnlocked(file: string): DatabaseSync {
  const url = pathToFileURL(file);
  url.search = "?mode=ro&vfs=unix-none";
  const database = new DatabaseSync(url, { readOnly: true });
  database.exec("PRAGMA locking_mode = EXCLUSIVE");
  return database;
}

/** The audit log's size and newest hash; null if there is no store, or its log is empty. */
export function storedHead(directory: string): AuditHead | null {
  const row = storedRow(directory, "audit_head", "SELECT size, hash FROM audit_head WHERE id = 1");
  return row === null || row.size === 0 ? null : { size: Number(row.size), hash: String(row.hash) };
}

/** The audit log's first line; null if there is none. */
export function storedFirstLine(directory: string): string | null {
  const row = storedRow(directory, "audit", "SELECT line FROM audit WHERE seq = 0");
  return row === null ? null : String(row.line);
}

/** Whether the store holds any request. */
export function hasRequests(directory: string): boolean {
  return storedRow(directory, "requests", "SELECT id FROM requests LIMIT 1") !== null;
}

export function countMigrations(directory: string): number {
  return Number(storedRow(directory, "migrations", "SELECT COUNT(*) AS count FROM migrations")?.count ?? 0);
}

/** What recordings take in the file, with the free pages that erased ones have left. */
export function storedRecordingBytes(directory: string): number {
  const sql = `SELECT (SELECT TOTAL(stored_bytes) FROM recordings) + freelist_count * page_size AS bytes
    FROM pragma_freelist_count, pragma_page_size`;
  return Number(storedRow(directory, "recordings", sql)?.bytes ?? 0);
}

/** A setting's JSON as it is stored; null where there is none. */
export function storedSetting(directory: string, name: string): string | null {
  const row = storedRow(directory, "settings", "SELECT value FROM settings WHERE name = ?", name);
  return row === null ? null : String(row.value);
}

function storedRow(directory: string, table: string, sql: string, ...params: readonly string[]): Row | null {
  if (!hasStore(directory)) return null;
  const database = openOffline(directory);
  try {
    const found = database.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?").get(table);
    return found === undefined ? null : ((database.prepare(sql).get(...params) as Row | undefined) ?? null);
  } finally {
    database.close();
  }
}

/** The audit log's lines as they are stored, in order. Throws when there is no store or it cannot be read. */
export function* storedLines(directory: string, from = Number.MIN_SAFE_INTEGER): Generator<string> {
  const database = openOffline(directory);
  try {
    const rows = database.prepare("SELECT line FROM audit WHERE seq >= ? ORDER BY seq").iterate(from);
    for (const row of rows) yield String(row.line);
  } finally {
    database.close();
  }
}

/** Works like `AuditReads.lines`. */
export function storedPage(directory: string, afterSeq: number, limit: number): readonly StoredLine[] {
  const database = openOffline(directory);
  try {
    const rows = database
      .prepare("SELECT seq, line FROM audit WHERE seq > ? ORDER BY seq LIMIT ?")
      .all(afterSeq, limit);
    return rows.map(({ seq, line }) => ({ seq: Number(seq), line: String(line) }));
  } finally {
    database.close();
  }
}

/** A table as it is stored, whatever version made it. */
export interface StoredTable {
  readonly name: string;
  readonly columns: readonly string[];
  /** The columns of the primary key: the order in which rows are read. */
  readonly keys: readonly string[];
  rows(): Iterable<Row>;
  count(): number;
}

/** Every table but the list of migrations; those that others refer to come first. */
export function storedTables(directory: string): {
  readonly tables: readonly StoredTable[];
  readonly close: () => void;
} {
  const database = openOffline(directory);
  return { tables: readTables(database), close: () => database.close() };
}

export function readTables(database: DatabaseSync): readonly StoredTable[] {
  const namesQuery = database.prepare(
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%' AND name <> 'migrations' ORDER BY name",
  );
  const names = namesQuery.all().map(({ name }) => String(name));
  const hasForeignKey = (name: string): boolean =>
    database.prepare(`PRAGMA foreign_key_list(${name})`).all().length > 0;
  const ordered = [...names.filter((name) => !hasForeignKey(name)), ...names.filter(hasForeignKey)];
  return ordered.map((name) => readTable(database, name));
}

function readTable(database: DatabaseSync, name: string): StoredTable {
  const info = database.prepare(`PRAGMA table_info(${name})`).all();
  const columns = info.map((column) => String(column.name));
  const keys = info
    .filter((column) => Number(column.pk) > 0)
    .sort((a, b) => Number(a.pk) - Number(b.pk))
    .map((column) => String(column.name));
  const order = keys.map((key) => `"${key}"`).join(", ");
  const list = columns.map((column) => `"${column}"`).join(", ");
  return {
    name,
    columns,
    keys,
    count: () => Number(database.prepare(`SELECT COUNT(*) AS count FROM ${name}`).get()?.count),
    *rows() {
      for (const row of database.prepare(`SELECT ${list} FROM ${name} ORDER BY ${order}`).iterate()) yield row as Row;
    },
  };
}

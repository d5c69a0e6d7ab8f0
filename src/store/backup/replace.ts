// Replaces the SQLite store by one rename, and keeps the old file. The caller holds the directory's lock.
import { copyFileSync, existsSync, linkSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { flushToDisk } from "../../core/files/flush.ts";
import { BackupRefused } from "./format.ts";
import { replacedFile } from "./replaced.ts";
import type { Replacement } from "./restored-rows.ts";
import { columnList, createTables, type TableShape } from "./schema.ts";

/** Returns the old store's new path; null if there was none. */
export async function replaceStore(directory: string, replacement: Replacement): Promise<string | null> {
  const file = join(directory, "store.db");
  const draft = `${file}.restoring`;
  try {
    removeDatabase(draft);
    await build(draft, replacement);
    flushToDisk(draft);
    const keptFile = replacedFile(directory, replacement.now);
    for (const suffix of ["", "-wal"]) if (existsSync(file + suffix)) keepAs(file + suffix, keptFile + suffix);
    flushToDisk(directory);
    // The new file would adopt the old one's WAL. Once that is merged, the old store is whole without it.
    if (existsSync(file)) mergeWal(file);
    for (const suffix of ["-wal", "-shm"]) rmSync(file + suffix, { force: true });
    flushToDisk(directory);
    renameSync(draft, file);
    flushToDisk(directory);
    return existsSync(keptFile) ? keptFile : null;
  } finally {
    removeDatabase(draft);
  }
}

function removeDatabase(file: string): void {
  for (const suffix of ["", "-journal", "-wal", "-shm"]) rmSync(file + suffix, { force: true });
}

async function build(draft: string, { schema, rows, now }: Replacement): Promise<void> {
  writeFileSync(draft, "", { mode: 0o600, flag: "wx" });
  const database = new DatabaseSync(draft);
  try {
    database.exec("PRAGMA synchronous = OFF; BEGIN");
    createTables(database, schema.migrations, now);
    // Migrations put first rows into some tables.
    for (const { name } of schema.tables) database.exec(`DELETE FROM ${name}`);
    const inserts = new Map(schema.tables.map((table) => [table, database.prepare(insertInto(table))]));
    for await (const { table, row } of rows)
      inserts.get(table)?.run(...table.columns.map((column) => row[column] ?? null));
    database.exec("COMMIT; PRAGMA journal_mode = WAL");
  } finally {
    database.close();
  }
}

function insertInto({ name, columns }: TableShape): string {
  return `INSERT INTO ${name} (${columnList(columns)}) VALUES (${columns.map(() => "?").join(", ")})`;
}

/** Prefers a hard link, which takes no space. Some network shares have no hard links. */
function keepAs(file: string, keptFile: string): void {
  try {
    linkSync(file, keptFile);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") throw error;
    copyFileSync(file, keptFile);
    flushToDisk(keptFile);
  }
}

/** SQLITE_CORRUPT and SQLITE_NOTADB (sqlite.org/rescode.html). */
const damagedCodes: readonly number[] = [11, 26];

/** A damaged store is replaced as it is: that is what a restore is for. */
function mergeWal(file: string): void {
  const database = new DatabaseSync(file, { timeout: 1_000 });
  try {
    if (database.prepare("PRAGMA wal_checkpoint(TRUNCATE)").get()?.busy === 0) return;
    throw new BackupRefused(`Another program is reading ${file}.`, "Wait until it has ended, then try again.");
  } catch (error) {
    const { errcode = 0 } = error as { readonly errcode?: number };
    if (!damagedCodes.includes(errcode & 0xff)) throw error;
  } finally {
    database.close();
  }
}

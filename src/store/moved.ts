// Marks a data directory whose store moved to PostgreSQL, so that a start without it begins no second history.
import { closeSync, existsSync, fsyncSync, openSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { readOrCreateFile } from "../core/files/read-or-create.ts";
import { hasStore, storedHead } from "./offline.ts";

const markName = "store.moved";

/**
 * Where the store is, such as `db.example.com:5432/countersign`; null if it is in the directory, or there is none yet.
 */
export function findMoveTarget(directory: string): string | null {
  const mark = join(directory, markName);
  if (existsSync(mark)) return readFileSync(mark, "utf8").trim();
  // An earlier version only renamed the file. A file that was put back since is an ordinary store.
  const isRenamed = movedFile(directory) !== null && !hasStore(directory);
  return isRenamed ? "a PostgreSQL database" : null;
}

/** The name that the SQLite file got at its latest move; null if it was never moved. */
export function movedFile(directory: string): string | null {
  return findLastMoved(directory, "store.db.moved")?.name ?? null;
}

/**
 * Durable when it returns. After a crash it is either marked or not, and calling it again finishes the job. Returns the
 * file's new name, if there still was a file.
 */
export function markMoved(directory: string, where: string): string | null {
  readOrCreateFile(join(directory, markName), { mode: 0o600, make: () => `${where}\n` });
  const newName = hasStore(directory) ? setAside(directory) : null;
  const folder = openSync(directory, "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
  return newName;
}

/**
 * Never overwrites another file, which may be the only copy of a history. A store without records is named as empty.
 */
function setAside(directory: string): string {
  const file = join(directory, "store.db");
  const name = storedHead(directory) === null ? "store.db.empty" : "store.db.moved";
  const last = findLastMoved(directory, name);
  const newName = last === null ? name : `${name}-${last.number + 1}`;
  if (existsSync(`${file}-wal`)) checkpointWal(file);
  renameSync(file, join(directory, newName));
  return newName;
}

/** Merges a WAL left by a killed process. Otherwise the file would lose it, and the next store.db would adopt it. */
function checkpointWal(file: string): void {
  const database = new DatabaseSync(file);
  try {
    database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  } finally {
    database.close();
  }
}

/** Returns the last of the files NAME, NAME-2, NAME-3 and so on. */
function findLastMoved(directory: string, name: string): { readonly name: string; readonly number: number } | null {
  const found = (existsSync(directory) ? readdirSync(directory) : []).flatMap((file) => {
    const [start, number = "1", ...more] = file.split("-");
    return start === name && /^[0-9]+$/.test(number) && more.length === 0
      ? [{ name: file, number: Number(number) }]
      : [];
  });
  return found.sort((a, b) => b.number - a.number)[0] ?? null;
}

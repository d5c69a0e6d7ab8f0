// The mark in a data directory whose store lies in a database: whoever starts without that would begin a second history.
import { closeSync, existsSync, fsyncSync, openSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { keptOnce } from "../core/files/kept-once.ts";
import { hasStore, storedHead } from "./at-rest.ts";

const markName = "store.moved";

/** Where the store lies, such as `db.example.com:5432/countersign`; null where it is the directory's own, or there is none yet. */
export function movedTo(directory: string): string | null {
  const mark = join(directory, markName);
  if (existsSync(mark)) return readFileSync(mark, "utf8").trim();
  // An earlier version only renamed it. One that was put back since is a store like any other.
  const isRenamed = movedFile(directory) !== null && !hasStore(directory);
  return isRenamed ? "a PostgreSQL database" : null;
}

/** The name that the store has there since it was moved, the last time where that was several times; null where it never lay there. */
export function movedFile(directory: string): string | null {
  return lastOf(directory, "store.db.moved")?.name ?? null;
}

/**
 * Durable when it returns, and killed in between it is marked or not. Doing it again finishes it. Answers with the name that the file has
 * now, where there was one still.
 */
export function markMoved(directory: string, where: string): string | null {
  keptOnce(join(directory, markName), { mode: 0o600, make: () => `${where}\n` });
  const aside = hasStore(directory) ? setAside(directory) : null;
  const folder = openSync(directory, "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
  return aside;
}

/** Never over another one, which may be all that there is of a history. Nobody goes back to a store without records: it is named as that. */
function setAside(directory: string): string {
  const file = join(directory, "store.db");
  const name = storedHead(directory) === null ? "store.db.empty" : "store.db.moved";
  const last = lastOf(directory, name);
  const aside = last === null ? name : `${name}-${last.number + 1}`;
  if (existsSync(`${file}-wal`)) takeJournalIn(file);
  renameSync(file, join(directory, aside));
  return aside;
}

/** What a killed process left beside the file would be lost to it, and be taken for the journal of the next store.db. */
function takeJournalIn(file: string): void {
  const database = new DatabaseSync(file);
  try {
    database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  } finally {
    database.close();
  }
}

/** Of the files NAME, NAME-2, NAME-3 and so on. */
function lastOf(directory: string, name: string): { readonly name: string; readonly number: number } | null {
  const found = (existsSync(directory) ? readdirSync(directory) : []).flatMap((one) => {
    const [start, number = "1", ...more] = one.split("-");
    return start === name && /^[0-9]+$/.test(number) && more.length === 0
      ? [{ name: one, number: Number(number) }]
      : [];
  });
  return found.sort((one, other) => other.number - one.number)[0] ?? null;
}

// Classifies SQLite errors as an unavailable store or a bug, and checks the free disk space.
import { statfsSync } from "node:fs";
import type { WorkerReply, WorkerSettings } from "./worker-messages.ts";

/** SQLite's primary result codes for problems with the disk or the file (sqlite.org/rescode.html). */
const unavailableCodes: ReadonlySet<number> = new Set([
  3, // PERM
  5, // BUSY
  6, // LOCKED
  7, // NOMEM
  8, // READONLY
  10, // IOERR
  11, // CORRUPT
  13, // FULL
  14, // CANTOPEN
  26, // NOTADB
]);

export function classifyFailure(error: unknown): Extract<WorkerReply, { kind: "failed" }>["why"] {
  if (typeof error !== "object" || error === null) return "sql";
  const { errcode, code } = error as { errcode?: unknown; code?: unknown };
  if (typeof errcode === "number") return unavailableCodes.has(errcode & 0xff) ? "unavailable" : "sql";
  // The free-space check itself failed: the directory is gone or the file system does not answer.
  return typeof code === "string" && /^E[A-Z]+$/.test(code) ? "unavailable" : "sql";
}

/** Returns an error message if there is too little space to begin a transaction, or else null. */
export function checkFreeSpace(
  space: { readonly bavail: number; readonly bsize: number },
  settings: Pick<WorkerSettings, "minFreeBytes" | "directory">,
): string | null {
  const free = space.bavail * space.bsize;
  if (free >= settings.minFreeBytes) return null;
  const mib = (bytes: number) => `${Math.floor(bytes / 1024 / 1024)} MiB`;
  return `only ${mib(free)} free under ${settings.directory}, but ${mib(settings.minFreeBytes)} are needed: free some space`;
}

export function readFreeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

/** Whether a read-only store refused a write, or lacks what a migration that is still to run would add. */
export function needsWrite(error: unknown): boolean {
  return error instanceof Error && /readonly database|^no such (table|column)|has no column named/.test(error.message);
}

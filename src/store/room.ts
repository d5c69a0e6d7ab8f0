// Says whether the disk has the room that the SQLite store needs to be opened for writing.
import { statSync } from "node:fs";
import { join } from "node:path";
import { checkFreeSpace, readFreeBytes } from "./faults.ts";
import { migrations } from "./migrations/index.ts";
import { countMigrations, hasStore } from "./offline.ts";

/** No transaction begins with less free space. */
export const minFreeBytes = 64 * 1024 * 1024;

/** Returns what is lacking, or null. Also null without a store, since there is nothing to read then. */
export function checkRoom(directory: string, freeBytesOf = readFreeBytes): string | null {
  if (!hasStore(directory)) return null;

  const space = { bavail: freeBytesOf(directory), bsize: 1 };
  // This comes first, since reading the list of migrations needs some room too.
  const lacksForWrites = checkFreeSpace(space, { minFreeBytes, directory });
  if (lacksForWrites !== null) return lacksForWrites;

  const lacksForUpgrade = checkFreeSpace(space, { minFreeBytes: upgradeBytes(directory), directory });
  return lacksForUpgrade !== null && countMigrations(directory) < migrations.length ? lacksForUpgrade : null;
}

/** A migration may rewrite every table. */
export function upgradeBytes(directory: string): number {
  return fileSize(join(directory, "store.db")) + fileSize(join(directory, "store.db-wal"));
}

function fileSize(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

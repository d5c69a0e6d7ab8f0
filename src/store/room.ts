// Says whether the disk has the room that the SQLite store needs to be opened for writing.
import { statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { join } from "node:path";
import type { RunStatement } from "./dialect.ts";
import { checkFreeSpace, readFreeBytes } from "./faults.ts";
import { migrations } from "./migrations/index.ts";
import { countMigrations, hasStore, storedRecordingBytes } from "./offline.ts";

const mib = 1024 * 1024;

/** No transaction begins with less free space. */
export const minFreeBytes = 64 * mib;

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

const freePagesSql = "SELECT freelist_count * page_size AS bytes FROM pragma_freelist_count, pragma_page_size";

/** Recordings stop at four times the room that writes need. The file never shrinks, so its free pages count for half of that. */
export async function hasRoomForRecordings(
  settings: { readonly directory: string; readonly minFreeBytes: number },
  read: RunStatement,
): Promise<boolean> {
  const { bavail, bsize } = await statfs(settings.directory);
  const { rows } = await read({ sql: freePagesSql, params: [] });

  const onDisk = bavail * bsize;
  return onDisk >= 2 * settings.minFreeBytes && onDisk + Number(rows[0]?.bytes) >= 4 * settings.minFreeBytes;
}

/** A migration may rewrite every table but the chunks of recordings, which must not keep a new version from starting. */
export function upgradeBytes(directory: string): number {
  const bytes = fileSize(join(directory, "store.db")) + fileSize(join(directory, "store.db-wal"));
  if (bytes <= minFreeBytes) return bytes;

  return bytes - Math.floor(storedRecordingBytes(directory) / mib) * mib;
}

function fileSize(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

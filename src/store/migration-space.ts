// Checks before a migration that the disk has enough space to rewrite every table.
import { statfsSync, statSync } from "node:fs";
import { join } from "node:path";

const mib = 1024 * 1024;

/** Throws if less space is free than the store takes now. */
export function requireFreeSpace(directory: string, freeBytes = readFreeBytes(directory)): void {
  const needed = ["store.db", "store.db-wal"].reduce((sum, file) => sum + fileSize(join(directory, file)), 0);
  if (freeBytes >= needed) return;
  const inMib = (bytes: number): string => `${Math.ceil(bytes / mib)} MiB`;
  throw new Error(
    `The upgrade of the store needs ${inMib(needed)} of free space under ${directory}, but ${inMib(freeBytes)} are free. Nothing was changed. Free some space, then restart.`,
  );
}

function readFreeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

function fileSize(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

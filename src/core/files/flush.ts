// Waits until a file's content, or a directory's names, are on the disk.
import { closeSync, fsyncSync, openSync, statSync } from "node:fs";

export function flushToDisk(path: string): void {
  const isDirectory = statSync(path).isDirectory();
  // Windows can only flush what is open for writing, so it can't flush a directory.
  if (isDirectory && process.platform === "win32") return;
  const handle = openSync(path, isDirectory ? "r" : "r+");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

// Tells whether this process would leave files in a directory that the directory's owner can't open.
import { statSync } from "node:fs";

/** As under sudo. Any other user is stopped by the directory's mode. */
export function isRootInForeignDirectory(directory: string): boolean {
  return process.getuid?.() === 0 && statSync(directory).uid !== 0;
}

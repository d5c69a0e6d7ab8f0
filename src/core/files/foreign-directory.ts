// Tells whether this process would leave files in a directory that the directory's owner can't open.
import { statSync } from "node:fs";

/** This happens under sudo. The directory's mode stops any other user. */
export function isRootInForeignDirectory(directory: string): boolean {
  return process.getuid?.() === 0 && statSync(directory).uid !== 0;
}

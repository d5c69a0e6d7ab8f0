// Creates the scratch directory of a test run, in memory if possible, since every store commit waits for a disk.
import { accessSync, constants, mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const inMemory = "/dev/shm";

/** A container's has 64 MiB, with which no store begins a transaction. */
const enoughBytes = 2 * 2 ** 30;

/** A new directory; whoever asks removes it. A `TMPDIR` that is set is followed. */
export function makeScratch(): string {
  const parent = process.env.TMPDIR === undefined && isFit(inMemory) ? inMemory : tmpdir();
  // Short: the path of a bot's socket below it may have about a hundred bytes.
  return mkdtempSync(join(parent, "cs-"));
}

/** Tests write programs there too, which a mount with `noexec` would not run. */
function isFit(directory: string): boolean {
  const program = join(directory, `cs-${process.pid}`);
  try {
    const { bavail, bsize } = statfsSync(directory);
    writeFileSync(program, "", { mode: 0o700, flag: "wx" });
    try {
      accessSync(program, constants.X_OK);
    } finally {
      rmSync(program);
    }
    return bavail * bsize >= enoughBytes;
  } catch {
    return false;
  }
}

// Opens the backup that a command names; `-` is the standard input.
import { randomBytes } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { type FileHandle, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { BackupRefused } from "../../store/backup/format.ts";

export function openBytes(file: string): AsyncIterable<Uint8Array> {
  if (file !== "-") {
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory() !== false)
      throw new BackupRefused(`${file} is not a file.`, "Name a backup, or - for the standard input.");
    return createReadStream(file);
  }
  if (process.stdin.isTTY)
    throw new BackupRefused(
      "The standard input is a terminal.",
      "Redirect a backup to it. Use kubectl exec -i, without -t.",
    );
  return process.stdin;
}

export interface Rereadable {
  /** Each call reads from the start. */
  bytes(): AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

/** A pipe can be read only once, so it is copied into `directory`: /tmp is small in a container. */
export async function openRereadable(file: string, directory: string): Promise<Rereadable> {
  const isFile = file !== "-" && statSync(file, { throwIfNoEntry: false })?.isFile() === true;
  const handle = isFile ? await open(file, "r") : await copyToTempFile(openBytes(file), directory);
  const fileStamp = async (): Promise<string> => handle.stat().then(({ size, mtimeMs }) => `${size} ${mtimeMs}`);
  const initialStamp = await fileStamp();
  return {
    async *bytes() {
      for (let position = 0; ;) {
        const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(64 * 1024), position });
        if ((await fileStamp()) !== initialStamp)
          throw new BackupRefused(`${file} changed while it was read.`, "Wait until it is whole, then try again.");
        if (bytesRead === 0) return;
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    },
    close: () => handle.close(),
  };
}

/** The copy is unlinked at once, so it disappears however the process ends. */
async function copyToTempFile(bytes: AsyncIterable<Uint8Array>, directory: string): Promise<FileHandle> {
  const file = join(directory, `.restore-${randomBytes(6).toString("hex")}`);
  const handle = await open(file, "wx+", 0o600);
  try {
    await rm(file);
    for await (const chunk of bytes) await handle.appendFile(chunk);
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

// Writes a backup to the standard output, a file or a directory. A file gets its name only when it is complete.
import { randomBytes } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { flushToDisk } from "../../core/files/flush.ts";
import { BackupRefused } from "../../store/backup/format.ts";
import { readBackup } from "../../store/backup/read.ts";
import type { CheckedBackup } from "./check.ts";
import { backupName, listBackups } from "./directory.ts";
import type { WriteBytes } from "./take.ts";

type TakeBackup = (write: WriteBytes) => Promise<CheckedBackup>;

export interface WrittenBackup {
  readonly checked: CheckedBackup;
  readonly file: string;
}

export function requireRedirection(): void {
  if (process.stdout.isTTY)
    throw new BackupRefused(
      "The standard output is a terminal.",
      "Redirect it to a file. Use kubectl exec without -t.",
    );
}

export async function writeToStandardOutput(bytes: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<void> {
  // If the reader has closed the pipe, the write itself reports that.
  process.stdout.once("error", () => undefined);
  for await (const chunk of bytes)
    await new Promise<void>((resolve, reject) => {
      process.stdout.write(chunk, (error) => (error ? reject(error) : resolve()));
    });
}

export async function writeBackupToFile(file: string, take: TakeBackup): Promise<WrittenBackup> {
  if (!existsSync(dirname(file)))
    throw new BackupRefused(`The directory ${dirname(file)} does not exist.`, "Create it, or use --to-directory DIR.");
  if (!(await mayReplace(file)))
    throw new BackupRefused(`${file} exists, and is not a backup.`, "Name another file, or use --to-directory DIR.");
  return writeViaDraft(dirname(file), take, () => file);
}

async function mayReplace(file: string): Promise<boolean> {
  const existing = await stat(file).catch(() => null);
  if (existing === null) return true;
  if (!existing.isFile()) return false;
  const bytes = createReadStream(file);
  const isBackup = await readBackup(bytes).then(Boolean, () => false);
  bytes.destroy();
  return isBackup || existing.size === 0;
}

export async function writeBackupToDirectory(directory: string, take: TakeBackup): Promise<WrittenBackup> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  return writeViaDraft(directory, take, ({ header, logId }) => join(directory, backupName(header.takenAt, logId)));
}

/**
 * Deletes the oldest backups of the same log, and returns them. A bot that started over on a lost volume has another
 * log, so it never deletes the backups that are needed then.
 */
export async function deleteOldBackups({ checked, file }: WrittenBackup, keep: number): Promise<readonly string[]> {
  const backups = await listBackups(dirname(file), checked.logId);
  const others = backups.map((backup) => backup.file).filter((other) => other !== file);
  const old = others.slice(keep - 1);
  for (const other of old) await rm(other, { force: true });
  return old;
}

async function writeViaDraft(
  directory: string,
  take: TakeBackup,
  nameOf: (checked: CheckedBackup) => string,
): Promise<WrittenBackup> {
  await removeStaleDrafts(directory);
  const draft = join(directory, `.countersign-${randomBytes(6).toString("hex")}.partial`);
  try {
    await writeFile(draft, "", { mode: 0o600, flag: "wx" });
    const checked = await take((bytes) => writeFile(draft, bytes, { flag: "r+" }));
    flushToDisk(draft);
    // The log was verified while it was written. Reading to the end verifies the checksum.
    for await (const _ of (await readBackup(createReadStream(draft))).items);
    const file = nameOf(checked);
    await rename(draft, file);
    flushToDisk(directory);
    return { checked, file };
  } finally {
    await rm(draft, { force: true });
  }
}

/** A draft that nobody has written to for this long was left by a process that was killed. */
const staleAfterMs = 3_600_000;

async function removeStaleDrafts(directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (!/^\.countersign-[0-9a-f]{12}\.partial$/.test(name)) continue;
    const draft = await stat(join(directory, name)).catch(() => null);
    if (draft !== null && Date.now() - draft.mtimeMs > staleAfterMs) await rm(join(directory, name), { force: true });
  }
}

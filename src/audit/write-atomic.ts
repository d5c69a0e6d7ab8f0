// Writes a file atomically and durably: it is on the disk completely or not at all.
import { type FileHandle, open, readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";

export interface AtomicFile {
  readonly name: string;
  readonly text: string;
  /** The file's permission bits. */
  readonly mode: number;
}

/** Writes a draft next to the file and renames it. Both are flushed to disk before it returns. */
export async function writeFileAtomic(folder: string, file: AtomicFile): Promise<void> {
  const { draft, handle } = await openDraft(folder, file);
  try {
    await flushHandle(handle, file.text);
    await rename(draft, join(folder, file.name));
  } catch (error) {
    // A write to a full disk is retried every few seconds, so failed drafts must not pile up.
    await rm(draft, { force: true }).catch(() => undefined);
    throw error;
  }
  await removeStaleDrafts(folder, file.name).catch(() => undefined);
  // Windows cannot flush a directory.
  if (process.platform === "win32") return;
  const parent = await open(folder, "r");
  try {
    await parent.sync();
  } finally {
    await parent.close();
  }
}

async function flushHandle(handle: FileHandle, text: string): Promise<void> {
  try {
    await handle.writeFile(text);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** A draft this old was left by a process that was killed. */
const staleAfterMs = 600_000;

/** Measures age by the file system's clock, which may differ from this machine's. */
async function removeStaleDrafts(folder: string, written: string): Promise<void> {
  const { mtimeMs: now } = await stat(join(folder, written));
  for (const name of await readdir(folder)) {
    if (!name.startsWith(".") || !name.endsWith(".draft")) continue;
    const { mtimeMs } = await stat(join(folder, name));
    if (now - mtimeMs > staleAfterMs) await rm(join(folder, name), { force: true });
  }
}

/** Opens a draft that only this process uses: another replica may be writing the same file. */
async function openDraft(
  folder: string,
  { name, mode }: AtomicFile,
): Promise<{ readonly draft: string; readonly handle: FileHandle }> {
  for (let number = 0; ; number += 1) {
    const draft = join(folder, `.${name}.${number}.draft`);
    try {
      return { draft, handle: await open(draft, "wx", mode) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

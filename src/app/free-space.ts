// Measures the free disk space of the directories that the bot writes to.
import { statfs } from "node:fs/promises";
import type { Config } from "../core/config/config.ts";
import type { FreeSpace } from "./metrics/scrape.ts";

/** Skips directories that do not exist. */
export async function freeSpace({ dataDirectory, audit, retention }: Config): Promise<readonly FreeSpace[]> {
  const archive = retention?.archive ?? null;
  const directories = [
    { directory: "data", path: dataDirectory },
    { directory: "checkpoints", path: audit.checkpoints },
    ...(archive === null ? [] : [{ directory: "archive", path: archive }]),
  ];
  const spaces = await Promise.all(directories.map(readFreeSpace));
  return spaces.filter((space) => space !== null);
}

async function readFreeSpace(input: { readonly directory: string; readonly path: string }): Promise<FreeSpace | null> {
  const found = await statfs(input.path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return null;
    throw error;
  });
  if (found === null) return null;
  const { bavail, bsize, files, ffree } = found;
  // Btrfs and many network shares count no files.
  return { directory: input.directory, bytes: bavail * bsize, files: files === 0 ? null : ffree };
}

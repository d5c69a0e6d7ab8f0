// Writes a commit's files into a folder of the cache. Nothing is written, and no link leads, outside that folder.

import { mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { commitFiles, createTreeBudget, treeLimits } from "./commit-files.ts";
import { parentFolder } from "./files.ts";
import { type Host, modes } from "./host.ts";
import type { Folder } from "./tree-cache.ts";

/** What a small file or a folder takes on disk. */
const blockBytes = 4_096;
const batchSize = 16;

export async function writeTree(host: Host, commit: string, folder: Folder, limits = treeLimits): Promise<void> {
  const budget = createTreeBudget(host.calls.name, limits);
  const files = await commitFiles(host, commit, budget);
  const folders = new Set<string>();
  for (const file of files)
    for (let path = parentFolder(file.path); path !== ""; path = parentFolder(path)) folders.add(path);
  const blocks = files.reduce((sum, { size }) => sum + Math.ceil(size / blockBytes), folders.size + 1);
  await folder.reserve(blocks * blockBytes);

  async function writeInBatches<T>(items: readonly T[], write: (item: T) => Promise<unknown>): Promise<void> {
    for (let start = 0; start < items.length; start += batchSize) {
      budget.spend("files", 0);
      // All must have ended before the cache removes a failed folder.
      const results = await Promise.allSettled(items.slice(start, start + batchSize).map(write));
      const failed = results.find((result) => result.status === "rejected");
      if (failed !== undefined) throw budget.refuse(`its files can't be written (${failed.reason?.code})`);
    }
  }

  // All folders come first and nothing is overwritten, so no write can pass through a link.
  await writeInBatches([...folders], (path) => mkdir(join(folder.directory, path), { recursive: true, mode: 0o700 }));
  await writeInBatches(files, async ({ path, mode, content }) => {
    const [place, bytes] = [join(folder.directory, path), await content()];
    if (mode !== modes.link) await writeFile(place, bytes, { flag: "wx", mode: 0o600 });
    else if (staysInside(path, bytes.toString())) await symlink(bytes.toString(), place);
  });
}

/** `..` may only appear at the start of the target. After a name, which may be another link, it could lead anywhere. */
function staysInside(path: string, target: string): boolean {
  const steps = target.split("/").filter((step) => step !== "." && step !== "");
  const up = steps.lastIndexOf("..") + 1;
  return (
    /^[^/\\:\0][^\\:\0]*$/.test(target) &&
    up < path.split("/").length &&
    steps.slice(0, up).every((step) => step === "..")
  );
}

// Turns the folder of an older commit into that of a new one, since linking ten thousand files takes longer than a plan.

import { readdirSync, rmSync, unlinkSync } from "node:fs";
import { timeSlices } from "../../../core/async/event-loop.ts";
import { modes } from "./host.ts";
import type { CachedEntry, CachedTree, Folder } from "./tree-cache.ts";

/** The head and the commit that an app has synced are needed again and again. */
const keptTrees = 2;
/** A tree that differs more is another branch's, and would be costly to fetch again. */
const minShare = 0.9;

/** Returns the paths that are in `folder` afterwards. Each is one of the wanted `files` or `folders`. */
export async function recycleTree(
  folder: Folder,
  files: readonly CachedEntry[],
  folders: ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  const wanted = new Map(files.map((entry) => [entry.path, entry]));
  const isWanted = ({ path, id, mode }: CachedEntry) => {
    const entry = wanted.get(path);
    return entry?.id === id && entry.mode === mode && mode !== modes.link;
  };
  const isAlike = ({ entries }: CachedTree) =>
    entries.filter(isWanted).length >= minShare * entries.filter(({ mode }) => mode !== modes.folder).length;
  const spare = folder.related().slice(keptTrees).findLast(isAlike);
  if (spare === undefined || !folder.takeOver(spare)) return new Set();
  return removeOthers(folder.directory, new Set(spare.entries.filter(isWanted).map(({ path }) => path)), folders);
}

/** It goes by what is on disk, so a file that has got lost there is written again. Links are removed, not followed. */
async function removeOthers(directory: string, files: ReadonlySet<string>, folders: ReadonlySet<string>) {
  const [present, prefixes, pause] = [new Set<string>(), [""], timeSlices()];
  for (const prefix of prefixes) {
    await pause();
    for (const entry of readdirSync(`${directory}/${prefix}`, { withFileTypes: true })) {
      const path = prefix + entry.name;
      const isKept = entry.isDirectory() ? folders.has(path) : entry.isFile() && files.has(path);
      if (isKept) present.add(path);
      if (isKept && entry.isDirectory()) prefixes.push(`${path}/`);
      if (!isKept) (entry.isDirectory() ? removeFolder : unlinkSync)(`${directory}/${path}`);
    }
  }
  return present;
}

const removeFolder = (place: string): void => rmSync(place, { recursive: true });

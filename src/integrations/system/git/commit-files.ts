// Lists exactly the files of a commit. An archive alone does not: `export-ignore`, `export-subst`, `eol` and LFS change it.

import { setImmediate } from "node:timers/promises";
import { refuse } from "../../../core/refusal.ts";
import { type ArchivedFile, readArchiveFiles } from "./archive.ts";
import { Refused } from "./calls.ts";
import { isInAny, objectId, parentFolder, readContent, rootEntry, treeId } from "./files.ts";
import { type Host, modes, type TreeEntry } from "./host.ts";

export const treeLimits = { files: 50_000, bytes: 250_000_000, fileBytes: 20_000_000, calls: 200, ms: 180_000 };

type File = ArchivedFile & TreeEntry;

/** Counts what a tree costs, and throws at a limit. */
export interface Budget {
  spend(counter: "files" | "bytes" | "calls", amount: number): void;
  refuse(why: string): Refused;
}

export function createTreeBudget(name: string, limits: typeof treeLimits, timeout: AbortSignal): Budget {
  const spent = { files: 0, bytes: 0, calls: 0 };
  const refused = (why: string) =>
    new Refused(refuse("unreadable-file", `The bot can't read ${name}: ${why}.`, "Make this change in Git by hand."));
  return {
    refuse: refused,
    spend(counter, amount) {
      spent[counter] += amount;
      if (timeout.aborted) throw refused(`it takes more than ${limits.ms / 1_000} s`);
      if (counter === "bytes" && amount > limits.fileBytes)
        throw refused(`a file has more than ${limits.fileBytes} bytes`);
      if (spent[counter] <= limits[counter]) return;
      const tooManyCalls = "its .gitattributes leave too many files out of its archive, or change them";
      throw refused(counter === "calls" ? tooManyCalls : `it has more than ${limits[counter]} ${counter}`);
    },
  };
}

interface CommitFiles {
  readonly files: readonly File[];
  readonly folders: readonly TreeEntry[];
}

/** Compares the archive's folders with the host's by their Git ids, and fetches what differs. Submodules are left out. */
export async function commitFiles(host: Host, commit: string, budget: Budget): Promise<CommitFiles> {
  const archived = await archivedFiles(await host.archive(commit), commit, budget);
  const folderIds = await computeFolderIds(archived, commit, budget);
  const byPath = new Map(archived.map((file) => [file.path, file]));
  const matchingFolders = new Set<string>();
  const singleFiles: File[] = [];
  const folders = [rootEntry(commit)];
  for (const folder of folders) {
    budget.spend("calls", 1);
    for (const entry of await host.list(commit, folder)) {
      const archivedFile = byPath.get(entry.path);
      if (entry.mode === modes.submodule) continue;
      if (entry.mode !== modes.folder)
        singleFiles.push(
          archivedFile?.id === entry.id ? { ...archivedFile, mode: entry.mode } : await fetchFile(host, entry, budget),
        );
      else if (folderIds.get(entry.path) === entry.id) matchingFolders.add(entry.path);
      else folders.push(entry);
    }
  }
  const matching = [...folderIds].filter(([path]) => matchingFolders.has(path) || isInAny(matchingFolders, path));
  return {
    files: [...singleFiles, ...archived.filter(({ path }) => isInAny(matchingFolders, path))],
    folders: [...folders.slice(1), ...matching.map(([path, id]) => ({ path, mode: modes.folder, id }))],
  };
}

async function archivedFiles(zip: Buffer, commit: string, budget: Budget): Promise<readonly File[]> {
  const files: File[] = [];
  let unpausedBytes = 0;
  try {
    for await (const file of readArchiveFiles(zip)) {
      checkAndCount(file, budget);
      files.push({ ...file, id: objectId("blob", await file.content(), commit) });
      unpausedBytes += file.size;
      if (unpausedBytes > 1_000_000) unpausedBytes = await setImmediate(0);
    }
  } catch (error) {
    throw error instanceof Refused ? error : budget.refuse("its archive is damaged");
  }
  return files;
}

async function fetchFile(host: Host, entry: TreeEntry, budget: Budget): Promise<File> {
  budget.spend("calls", 1);
  const content = await readContent(host, entry);
  const file = { ...entry, size: content.length, content: async () => content };
  checkAndCount(file, budget);
  return file;
}

/** Git itself checks out no path with `..` or `.git`. */
export function checkAndCount({ path, size }: Pick<ArchivedFile, "path" | "size">, budget: Budget): void {
  const names = path.split("/");
  if (path.length > 1_000 || names.length > 50 || names.some((name) => /^(\.{0,2}|\.git)$|[\\\0]/i.test(name)))
    throw budget.refuse(`the path ${JSON.stringify(path.slice(0, 100))} is not allowed`);
  countFile({ size }, budget);
}

export function countFile({ size }: Pick<ArchivedFile, "size">, budget: Budget): void {
  budget.spend("files", 1);
  budget.spend("bytes", size);
}

async function computeFolderIds(
  files: readonly File[],
  commit: string,
  budget: Budget,
): Promise<ReadonlyMap<string, string>> {
  const entriesByFolder = new Map<string, TreeEntry[]>();
  for (const file of files) {
    for (let path = parentFolder(file.path); !entriesByFolder.has(path); path = parentFolder(path)) {
      budget.spend("files", 1);
      entriesByFolder.set(path, []);
    }
    entriesByFolder.get(parentFolder(file.path))?.push(file);
  }
  const ids = new Map<string, string>();
  // The longest path first, so that a folder comes after those in it.
  for (const [path, entries] of [...entriesByFolder].sort(([a], [b]) => b.length - a.length)) {
    const id = treeId(entries, commit);
    entriesByFolder.get(parentFolder(path))?.push({ path, mode: modes.folder, id });
    if (ids.set(path, id).size % 200 === 0) await setImmediate();
  }
  return ids;
}

// Lists a commit's files from trees that the cache has, and fetches only the folders and files whose Git ids are new.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { isInAny, readContent, rootEntry, treeId } from "./files.ts";
import { type Host, modes, type TreeEntry } from "./host.ts";
import type { CachedEntry, CachedTree } from "./tree-cache.ts";

/** Above this, one archive is cheaper for the host's hourly limit, and faster. */
const maxChanges = 60;
/** Hosts ask for few calls at once. */
const concurrency = 4;
const maxBytes = 50_000_000;

interface Source {
  readonly tree: CachedTree;
  readonly entry: CachedEntry;
}

export interface ChangedTree {
  readonly folders: readonly CachedEntry[];
  /** The files and links that a cached tree has, each with its entry in the new one. */
  readonly kept: readonly (Source & { readonly as: CachedEntry })[];
  readonly fetched: readonly (TreeEntry & { readonly content: Buffer })[];
}

/** `trees` are the most recent first. Returns null if more differs than is worth fetching singly. */
export async function changedFiles(
  host: Host,
  commit: string,
  trees: readonly CachedTree[],
  checkTime: () => void,
): Promise<ChangedTree | null> {
  const [folders, kept, missing]: [CachedEntry[], ChangedTree["kept"][number][], TreeEntry[]] = [[], [], []];
  const wholeFolders = new Map<CachedTree, Set<string>>();
  let calls = 0;
  for (let level = [rootEntry(commit)]; level.length > 0;) {
    calls += level.length;
    if (calls + missing.length > maxChanges) return null;
    checkTime();
    const lists = await mapConcurrently(level, concurrency, (folder) => host.list(commit, folder));
    // A list that is cut, or that has names which JSON can't carry, does not give the folder's id.
    if (level.some(({ path, id }, index) => path !== "" && treeId(lists[index] ?? [], commit) !== id)) return null;
    const known = findSources(trees, lists.flat());
    level = [];
    for (const entry of lists.flat().filter(({ mode }) => mode !== modes.submodule)) {
      const source = known.get(reuseKey(entry));
      if (entry.mode === modes.folder) {
        folders.push({ ...entry, size: 0 });
        if (source === undefined) level.push(entry);
        else wholeFolders.set(source.tree, (wholeFolders.get(source.tree) ?? new Set<string>()).add(entry.path));
      } else if (source === undefined) missing.push(entry);
      else kept.push({ ...source, as: { ...source.entry, ...entry } });
    }
  }
  if (calls + missing.length > maxChanges) return null;
  for (const [tree, paths] of wholeFolders)
    for (const entry of tree.entries.filter(({ path }) => isInAny(paths, path)))
      if (entry.mode === modes.folder) folders.push(entry);
      else kept.push({ tree, entry, as: entry });
  const fetched = await fetchAll(host, missing, checkTime);
  return fetched && { folders, kept, fetched };
}

async function fetchAll(
  host: Host,
  entries: readonly TreeEntry[],
  checkTime: () => void,
): Promise<ChangedTree["fetched"] | null> {
  const fetched: ChangedTree["fetched"][number][] = [];
  // In batches, so that nothing more is asked of a host that has refused.
  for (let start = 0, bytes = 0; start < entries.length; start += concurrency) {
    if (bytes > maxBytes) return null;
    checkTime();
    const batch = entries.slice(start, start + concurrency);
    fetched.push(
      ...(await Promise.all(batch.map(async (entry) => ({ ...entry, content: await readContent(host, entry) })))),
    );
    bytes = fetched.reduce((sum, { content }) => sum + content.length, 0);
  }
  return fetched;
}

/** A file is taken from any path. A folder is taken only from its own, and a link is no file with the same bytes. */
const reuseKey = ({ path, mode, id }: TreeEntry): string =>
  mode === modes.folder ? `${id}/${path}` : mode === modes.link ? `${id} link` : id;

function findSources(trees: readonly CachedTree[], wanted: readonly TreeEntry[]): ReadonlyMap<string, Source> {
  const [known, ids] = [new Map<string, Source>(), new Set(wanted.map(({ id }) => id))];
  for (const tree of trees)
    for (const entry of tree.entries)
      if (ids.has(entry.id) && !known.has(reuseKey(entry))) known.set(reuseKey(entry), { tree, entry });
  return known;
}

// Gives a fake commit's files as Git trees, and as the ZIP archive that `git archive` writes.

import { crc32 } from "node:zlib";
import { parentFolder, treeId } from "../../../../src/integrations/system/git/files.ts";
import { modes, type TreeEntry } from "../../../../src/integrations/system/git/host.ts";
import type { FakeCommit, FakeFile, FakeRepository } from "./fake-repository.ts";

export interface FakeTree {
  readonly id: string;
  readonly entries: readonly TreeEntry[];
}

const known = new WeakMap<FakeCommit, ReadonlyMap<string, FakeTree>>();

/** Folder → its tree. */
export function treesOf(commit: FakeCommit): ReadonlyMap<string, FakeTree> {
  const cached = known.get(commit);
  if (cached !== undefined) return cached;
  const inside = new Map<string, TreeEntry[]>([["", []]]);
  for (const [path, { mode, id }] of commit.files) {
    for (let folder = parentFolder(path); !inside.has(folder); folder = parentFolder(folder)) inside.set(folder, []);
    inside.get(parentFolder(path))?.push({ path, mode, id });
  }
  const trees = new Map<string, FakeTree>();
  for (const [path, entries] of [...inside].sort(([a], [b]) => b.length - a.length)) {
    const id = treeId(entries);
    trees.set(path, { id, entries });
    if (path !== "") inside.get(parentFolder(path))?.push({ path, mode: modes.folder, id });
  }
  known.set(commit, trees);
  return trees;
}

/** By its own id, or by a commit's for its root. */
export function findTree(repository: FakeRepository, id: string): FakeTree | undefined {
  const named = repository.commits.get(id);
  if (named !== undefined) return treesOf(named).get("");
  for (const commit of [...repository.commits.values()].reverse())
    for (const tree of treesOf(commit).values()) if (tree.id === id) return tree;
  return undefined;
}

export function findBlob(repository: FakeRepository, id: string): FakeFile | undefined {
  for (const { files } of repository.commits.values())
    for (const file of files.values()) if (file.id === id) return file;
  return undefined;
}

export function shownEntry({ path, mode, id }: TreeEntry): { path: string; mode: string; type: string; sha: string } {
  const type = mode === modes.folder ? "tree" : mode === modes.submodule ? "commit" : "blob";
  return { path: path.slice(path.lastIndexOf("/") + 1), mode, type, sha: id };
}

/** It obeys `export-ignore` and `export-subst` for the exact paths in the root's .gitattributes. */
export function archiveOf({ id, files }: FakeCommit): Buffer {
  const attributes = files.get(".gitattributes")?.content.toString().split("\n") ?? [];
  const has = (path: string, name: string): boolean =>
    path !== "" && (attributes.includes(`${path} ${name}`) || has(parentFolder(path), name));
  const kept = [...files].filter(([path, { mode }]) => mode !== modes.submodule && !has(path, "export-ignore"));
  return zipOf(
    kept.map(([path, { mode, content }]) => ({
      name: `repository/${path}`,
      mode,
      content: has(path, "export-subst") ? Buffer.from(content.toString().replaceAll("$Format:%H$", id)) : content,
    })),
  );
}

/** Without compression. A fake answers at once, and zip.js can't. Source: APPNOTE.TXT 4.3. */
export function zipOf(files: readonly { name: string; mode: string; content: Buffer }[]): Buffer {
  const [local, central]: [Buffer[], Buffer[]] = [[], []];
  let offset = 0;
  for (const { name, mode, content } of files) {
    const path = Buffer.from(name);
    const sizes = longs(crc32(content), content.length, content.length);
    const shared = Buffer.concat([shorts(20, 0x800, 0, 0, 33), sizes, shorts(path.length, 0)]);
    const place = longs(Number.parseInt(mode, 8) * 0x10000, offset);
    local.push(longs(0x04034b50), shared, path, content);
    central.push(longs(0x02014b50), shorts(0x314), shared, shorts(0, 0, 0), place, path);
    offset += 30 + path.length + content.length;
  }
  const directory = Buffer.concat(central);
  const end = [longs(0x06054b50), shorts(0, 0, files.length, files.length), longs(directory.length, offset), shorts(0)];
  return Buffer.concat([...local, directory, ...end]);
}

const shorts = (...values: number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);
const longs = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);

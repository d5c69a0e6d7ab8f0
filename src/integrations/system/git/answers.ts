// Reads the answers that several hosts give in the same form.

import { posix } from "node:path";
import type { CommitInfo } from "../../../core/ports/git.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { Block, TreeEntry } from "./host.ts";
import type { Commit } from "./schemas.ts";

/** A commit of GitHub or Gitea. */
export function toCommitInfo({ sha, parents, message, author }: Commit): CommitInfo {
  return { id: sha, parents: parents.map((parent) => parent.sha), message, author: author?.name ?? "unknown" };
}

/** The entry's `path` is its name in the folder. */
export function toTreeEntry(folder: TreeEntry, entry: Readonly<Record<"path" | "mode" | "sha", string>>): TreeEntry {
  return {
    path: folder.path === "" ? entry.path : `${folder.path}/${entry.path}`,
    mode: entry.mode.padStart(6, "0"),
    id: entry.sha,
  };
}

export const unblocked: Block = { blockedBy: null, statusText: "" };
export const undecidedBlock: Block = {
  blockedBy: "checks",
  statusText: "the host has not decided yet whether it can be merged",
};

/** In a host's patterns for checks and branches, `*` matches slashes too. */
export function matchesGlob(pattern: string, name: string): boolean {
  const flat = (text: string) => `_${text.replaceAll("/", "_")}`;
  return pattern === name || posix.matchesGlob(flat(name), flat(pattern));
}

export const queueNotAllowed: Block = {
  blockedBy: "rule",
  statusText: "the branch has a merge queue, which the bot uses only with `mergeQueue: true`",
};

/** For a list of names from the host. */
export const formatNames = (names: readonly string[]): string =>
  oneLine([...new Set(names)].slice(0, 10).join(", "), 150);

// Reads the answers that several hosts give in the same form.

import { posix } from "node:path";
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { CommitInfo } from "../../../core/ports/git.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { type Block, isObjectId, type TreeEntry } from "./host.ts";

/** A commit of GitHub or Gitea, from a list or from the Git database. */
export function toCommitInfo(commit: Json | undefined): CommitInfo {
  return {
    id: textAt(commit, "sha"),
    parents: listAt(commit, "parents").map((parent) => textAt(parent, "sha")),
    message: textAt(commit, "commit", "message") || textAt(commit, "message"),
    author: textAt(commit, "commit", "author", "name") || textAt(commit, "author", "name"),
  };
}

export const validCommitOrNull = (commit: CommitInfo): CommitInfo | null => (isObjectId(commit.id) ? commit : null);

export function toTreeEntry(folder: TreeEntry, entry: Json): TreeEntry {
  const name = textAt(entry, "name") || textAt(entry, "path");
  return {
    path: folder.path === "" ? name : `${folder.path}/${name}`,
    mode: textAt(entry, "mode").padStart(6, "0"),
    id: textAt(entry, "sha") || textAt(entry, "id"),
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

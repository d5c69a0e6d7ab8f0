// Reads the answers that several hosts give in the same form.

import { posix } from "node:path";
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { CommitInfo } from "../../../core/ports/git.ts";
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

export interface CheckResult {
  readonly name: string;
  readonly state: "passed" | "pending" | "failed";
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

/** Every reported check counts, required or not. `missing` are required checks that have not been reported. */
export function blockOfChecks(checks: readonly CheckResult[], missing: readonly string[]): Block | null {
  const namesInState = (state: CheckResult["state"]) =>
    checks.filter((check) => check.state === state).map(({ name }) => name);
  const formatNames = (names: readonly string[]) => [...new Set(names)].slice(0, 10).join(", ").slice(0, 300);
  const [failed, waiting] = [namesInState("failed"), [...namesInState("pending"), ...missing]];
  if (failed.length > 0) return { blockedBy: "failed", statusText: `checks failed: ${formatNames(failed)}` };
  return waiting.length > 0
    ? { blockedBy: "checks", statusText: `checks have not finished: ${formatNames(waiting)}` }
    : null;
}

// Finds the commit of a branch that brought a change, and names it for people.

import type { CommitInfo, GitRepository } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";

export interface FoundCommit<T> {
  readonly commit: CommitInfo;
  readonly found: T;
}

/**
 * Returns a commit after `from`, up to `to`, at which `look` finds something and at whose parent it finds nothing. Returns null
 * if there is none, or if that can't be told. A merged branch counts as its merge commit.
 */
export async function bisect<T extends object>(
  repository: GitRepository,
  { from, to }: { readonly from: string; readonly to: string },
  look: (commit: string) => Promise<T | Refusal | null>,
): Promise<FoundCommit<T> | null> {
  const listed = from === to ? null : await repository.commitsBetween(from, to);
  if (listed === null || isRefusal(listed)) return null;
  const byId = new Map<string | undefined, CommitInfo>(listed.commits.map((commit) => [commit.id, commit]));
  const heads: CommitInfo[] = [];
  for (let next = byId.get(to); next !== undefined && heads.length < byId.size; next = byId.get(next.parents[0]))
    heads.unshift(next);
  let first: FoundCommit<T> | null = null;
  for (let [low, high] = [0, heads.length]; low < high;) {
    const middle = Math.floor((low + high) / 2);
    const commit = heads[middle];
    const found = commit === undefined ? null : await look(commit.id);
    if (isRefusal(found)) return null;
    if (found === null || commit === undefined) low = middle + 1;
    else [first, high] = [{ commit, found }, middle];
  }
  if (first === null || first.commit !== heads[0]) return first;
  const [parent] = first.commit.parents;
  return parent !== undefined && (await look(parent)) === null ? first : null;
}

/** Backticks would make somebody's text look like a command of the bot. */
export const formatCommit = ({ id, message, author }: CommitInfo): string =>
  `Commit ${id.slice(0, 7)} “${oneLine(message.split("\n")[0] ?? "", 80)}” by ${oneLine(author, 40)}`.replaceAll(
    "`",
    "'",
  );

// Shares one read of a branch's head among all armed undos, because Git hosts limit their calls.

import type { GitRepository } from "../../../core/ports/git.ts";

type Head = ReturnType<GitRepository["head"]>;

const maxAgeMs = 5_000;
const recent = new WeakMap<GitRepository, Map<string, { readonly at: number; readonly head: Head }>>();

/** Only a hint that an undo must be planned again. No write relies on it. */
export function readRecentHead(repository: GitRepository, branch: string, now: number): Head {
  const known = recent.get(repository)?.get(branch);
  if (known !== undefined && Math.abs(now - known.at) < maxAgeMs) return known.head;
  const head = repository.head(branch);
  recent.set(repository, new Map(recent.get(repository)).set(branch, { at: now, head }));
  return head;
}

// Chooses how a pull request of Gitea or Forgejo is merged.

import type { Repository } from "./schemas.ts";

/** The merge methods in order of preference. A merge commit comes first, because it keeps the approved commit itself. */
const methods = [
  ["allow_merge_commits", "merge"],
  ["allow_rebase", "rebase"],
  ["allow_rebase_explicit", "rebase-merge"],
  ["allow_squash_merge", "squash"],
  ["allow_fast_forward_only_merge", "fast-forward-only"],
] as const;

export const chooseMethod = (repository: Repository) =>
  methods.find(([allowed]) => repository[allowed] === true)?.[1] ?? "merge";

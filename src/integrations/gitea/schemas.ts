// The schemas of the answers of Gitea and Forgejo. Source: modules/structs of Gitea, which writes zero values too.

import type { Parsed, Zod } from "../system/answer-schema.ts";
import * as git from "../system/git/schemas.ts";

export const repository = (z: Zod) =>
  z.object({
    default_branch: z.string(),
    archived: z.boolean(),
    mirror: z.boolean(),
    permissions: z.object({ push: z.boolean() }),
    allow_merge_commits: z.boolean(),
    allow_rebase: z.boolean(),
    allow_rebase_explicit: z.boolean(),
    allow_squash_merge: z.boolean(),
    // Older versions lack this method.
    allow_fast_forward_only_merge: z.optional(z.boolean()),
  });
export type Repository = Parsed<typeof repository>;

export const branch = (z: Zod) =>
  z.object({
    commit: z.object({ id: git.objectId(z) }),
    protected: z.boolean(),
    required_approvals: z.number(),
    enable_status_check: z.boolean(),
    status_check_contexts: z.listOrNull(z.string()),
    user_can_push: z.boolean(),
    user_can_merge: z.boolean(),
    // Empty for all but the repository's admins.
    effective_branch_protection_name: z.string(),
  });
export type Branch = Parsed<typeof branch>;

export const branchProtection = (z: Zod) =>
  z.object({
    protected_file_patterns: z.string(),
    require_signed_commits: z.boolean(),
    block_on_official_review_requests: z.boolean(),
    block_on_outdated_branch: z.boolean(),
  });
export type BranchProtection = Parsed<typeof branchProtection>;

export const tree = (z: Zod) => z.object({ tree: z.listOrNull(git.treeEntry(z)), total_count: z.number() });

export const commits = (z: Zod) => z.array(git.listedCommit(z));

export const changedContents = (z: Zod) => z.object({ commit: git.commit(z) });

export const pullRequest = (z: Zod) =>
  z.extend(git.pullRequest(z), {
    mergeable: z.boolean(),
    merge_base: z.string(),
    // Older versions lack it, and refuse to merge a draft.
    draft: z.optional(z.boolean()),
  });
export type PullRequest = Parsed<typeof pullRequest>;

/** A pull request that the server fails to load is null. */
export const pullRequests = (z: Zod) =>
  z.array(
    z.nullable(
      z.object({
        number: z.id(),
        head: z.object({ label: z.string(), repo_id: z.number() }),
        base: z.object({ repo_id: z.number() }),
      }),
    ),
  );

export const changedFiles = (z: Zod) => z.array(z.object({ filename: z.nonEmpty() }));

export const reviews = (z: Zod) =>
  z.array(z.object({ state: z.string(), official: z.boolean(), dismissed: z.boolean() }));

export const statuses = (z: Zod) => z.listOrNull(z.object({ id: z.number(), context: z.string(), status: z.string() }));
export type Status = Parsed<typeof statuses>[number];

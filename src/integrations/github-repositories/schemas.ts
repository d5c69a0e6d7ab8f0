// The schemas of GitHub's REST answers about a repository. Source: GitHub's OpenAPI description.

import type { Parsed, Zod } from "../system/answer-schema.ts";
import * as git from "../system/git/schemas.ts";

export const repository = (z: Zod) =>
  z.object({
    id: z.id(),
    archived: z.boolean(),
    private: z.boolean(),
    // GitHub shows the rest only to some callers. It refuses a merge by a method that is not allowed.
    permissions: z.optional(z.object({ pull: z.boolean(), push: z.boolean() })),
    allow_merge_commit: z.optional(z.boolean()),
    allow_squash_merge: z.optional(z.boolean()),
    allow_rebase_merge: z.optional(z.boolean()),
  });
export type Repository = Parsed<typeof repository>;

export const installedRepositories = (z: Zod) => z.array(z.object({ id: z.id() }));

export const user = (z: Zod) => z.object({ login: z.nonEmpty() });

export const ref = (z: Zod) => z.object({ object: z.object({ sha: git.objectId(z) }) });

export const tree = (z: Zod) => z.object({ truncated: z.boolean(), tree: z.array(git.treeEntry(z)) });

export const storedObject = (z: Zod) => z.object({ sha: git.objectId(z) });

export const treeOfCommit = (z: Zod) => z.object({ tree: storedObject(z) });

export const comparison = (z: Zod) => z.object({ total_commits: z.number(), commits: z.array(git.listedCommit(z)) });

/** A protected branch whose classic rule is not shown as disabled counts as having one. */
export const branch = (z: Zod) =>
  z.object({
    protected: z.boolean(),
    protection: z.optional(
      z.object({
        enabled: z.optional(z.boolean()),
        required_status_checks: z.optional(z.object({ contexts: z.array(z.string()) })),
      }),
    ),
  });

export const ruleset = (z: Zod) => z.object({ current_user_can_bypass: z.optional(z.string()) });

export const codeOwnerErrors = (z: Zod) => z.object({ errors: z.array(z.object({ line: z.number() })) });

export const pullRequest = (z: Zod) =>
  z.extend(git.pullRequest(z), { mergeable_state: z.string(), draft: z.optional(z.boolean()) });
export type PullRequest = Parsed<typeof pullRequest>;

export const nodeId = (z: Zod) => z.object({ node_id: z.nonEmpty() });

/** The head's repository is null if it was a fork that is deleted. */
export const pullRequests = (z: Zod) =>
  z.array(
    z.object({
      number: z.id(),
      head: z.object({ ref: z.string(), repo: z.nullable(z.object({ id: z.id() })) }),
      base: z.object({ repo: z.object({ id: z.id() }) }),
    }),
  );

export const merge = (z: Zod) => z.object({ merged: z.boolean(), sha: git.objectId(z) });

/** An app or a suite that is deleted is null. */
const reference = (z: Zod) => z.nullable(z.object({ id: z.id() }));
export type Reference = Parsed<typeof reference>;

export const checkRuns = (z: Zod) =>
  z.array(
    z.object({
      id: z.id(),
      name: z.string(),
      conclusion: z.nullable(z.string()),
      app: reference(z),
      check_suite: reference(z),
    }),
  );

export const checkSuites = (z: Zod) => z.array(z.object({ status: z.nullable(z.string()), app: reference(z) }));

export const statuses = (z: Zod) => z.array(z.object({ id: z.id(), context: z.string(), state: z.string() }));

// The schemas of GitLab's answers about a repository. Source: lib/api/entities of GitLab.

import type { Parsed, Zod } from "../system/answer-schema.ts";
import { objectId } from "../system/git/schemas.ts";

/** GitLab writes a setting that was never set as null, which means false. */
const flag = (z: Zod) => z.nullable(z.boolean());

/** Only some editions and versions have it. */
const paidFlag = (z: Zod) => z.nullish(z.boolean());

export const member = (z: Zod) => z.object({ access_level: z.number() });

export const user = (z: Zod) => z.object({ id: z.id() });

export const token = (z: Zod) => z.object({ scopes: z.array(z.string()) });

/** For an answer of which it only counts that there is one. */
export const anything = (z: Zod) => z.unknown();

export const project = (z: Zod) =>
  z.object({
    archived: flag(z),
    permissions: z.object({ project_access: z.nullable(member(z)), group_access: z.nullable(member(z)) }),
    merge_method: z.string(),
    squash_option: z.string(),
    only_allow_merge_if_pipeline_succeeds: flag(z),
    only_allow_merge_if_all_status_checks_passed: paidFlag(z),
    merge_trains_enabled: paidFlag(z),
  });
export type Project = Parsed<typeof project>;

export const branch = (z: Zod) =>
  z.object({
    commit: z.object({ id: objectId(z) }),
    protected: z.boolean(),
    can_push: flag(z),
    developers_can_merge: flag(z),
  });
export type Branch = Parsed<typeof branch>;

/** An entry is for a role, or in the paid editions for a user or a group. */
const mergeAccess = (z: Zod) =>
  z.object({ access_level: z.nullable(z.number()), user_id: z.nullish(z.id()), group_id: z.nullish(z.id()) });
export type MergeAccess = Parsed<typeof mergeAccess>;

export const protectedBranches = (z: Zod) =>
  z.array(
    z.object({
      name: z.string(),
      merge_access_levels: z.array(mergeAccess(z)),
      code_owner_approval_required: paidFlag(z),
    }),
  );
export type ProtectedBranch = Parsed<typeof protectedBranches>[number];

/** A rule without the optional fields covers every branch, and has somebody who may approve. */
export const approvalRules = (z: Zod) =>
  z.array(
    z.object({
      approvals_required: z.number(),
      rule_type: z.string(),
      eligible_approvers: z.optional(z.array(z.unknown())),
      applies_to_all_protected_branches: paidFlag(z),
      protected_branches: z.optional(z.array(z.object({ name: z.string() }))),
    }),
  );
export type ApprovalRule = Parsed<typeof approvalRules>[number];

/** A pattern that is not set is null or empty. */
export const pushRule = (z: Zod) =>
  z.object({
    commit_message_regex: z.nullable(z.string()),
    commit_message_negative_regex: z.nullable(z.string()),
    branch_name_regex: z.nullable(z.string()),
    file_name_regex: z.nullable(z.string()),
    reject_non_dco_commits: paidFlag(z),
  });
export type PushRule = Parsed<typeof pushRule>;

export const tree = (z: Zod) => z.array(z.object({ name: z.nonEmpty(), mode: z.nonEmpty(), id: objectId(z) }));

export const file = (z: Zod) => z.object({ last_commit_id: objectId(z) });

export const commit = (z: Zod) =>
  z.object({ id: objectId(z), parent_ids: z.array(objectId(z)), message: z.string(), author_name: z.string() });
export type Commit = Parsed<typeof commit>;

export const comparison = (z: Zod) => z.object({ commits: z.array(commit(z)) });

/** As the answer to a write has it. */
export const writtenMergeRequest = (z: Zod) =>
  z.object({
    iid: z.id(),
    web_url: z.string(),
    state: z.string(),
    // Null while its branch has no commit that GitLab knows.
    sha: z.nullable(z.string()),
    target_branch: z.nonEmpty(),
    merge_commit_sha: z.nullable(z.string()),
    squash_commit_sha: z.nullable(z.string()),
    created_at: z.timeMs(),
  });
export type WrittenMergeRequest = Parsed<typeof writtenMergeRequest>;

export const mergeRequest = (z: Zod) =>
  z.extend(writtenMergeRequest(z), {
    // Since GitLab 15.6.
    detailed_merge_status: z.optional(z.string()),
    merge_when_pipeline_succeeds: flag(z),
    // Left out for a role that may not read pipelines.
    head_pipeline: z.nullish(z.object({ id: z.id(), sha: objectId(z), ref: z.string(), status: z.nonEmpty() })),
  });
export type MergeRequest = Parsed<typeof mergeRequest>;

/** The source is null if it was a fork that is deleted. */
export const mergeRequests = (z: Zod) =>
  z.array(z.object({ iid: z.id(), source_project_id: z.nullable(z.id()), target_project_id: z.id() }));

export const statuses = (z: Zod) =>
  z.array(z.object({ id: z.id(), name: z.string(), status: z.string(), allow_failure: flag(z) }));
export type Status = Parsed<typeof statuses>[number];

/** The manual shows the merge request as the answer, and the server gives a `status`. */
export const cancelledMerge = (z: Zod) => z.object({ status: z.optional(z.string()) });

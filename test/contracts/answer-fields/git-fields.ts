// The fields that the clients of the Git hosts demand.
import type { Findings } from "./replay.ts";

/** `unnamed`: a commit's author need not have a name. */
export const gitea: Findings = {
  named: {
    "GET /":
      "allow_merge_commits allow_rebase allow_rebase_explicit allow_squash_merge archived default_branch mirror permissions.push",
    "GET /branch_protections/main":
      "block_on_official_review_requests block_on_outdated_branch protected_file_patterns require_signed_commits",
    "GET /branches/NAME":
      "commit.id effective_branch_protection_name enable_status_check protected required_approvals status_check_contexts user_can_merge user_can_push",
    "GET /commits": "commit.author commit.message parents.sha sha",
    "GET /commits/ID/status": "statuses.context statuses.id statuses.status",
    "GET /git/blobs/ID": "content",
    "GET /git/trees/ID": "total_count tree.mode tree.path tree.sha",
    "GET /pulls": "base.repo_id head.label head.repo_id number",
    "GET /pulls/ID": "base.ref created_at head.sha html_url merge_base merge_commit_sha mergeable merged number state",
    "GET /pulls/ID/files": "filename",
    "GET /pulls/ID/reviews": "dismissed official state",
    "POST /contents": "commit.author commit.message commit.parents.sha commit.sha",
    "POST /pulls": "base.ref created_at head.sha html_url merge_commit_sha merged number state",
  },
  unnamed: {
    "GET /commits": "commit.author.name",
    "POST /contents": "commit.author.name",
  },
};

/** `unnamed`: these depend on the edition, the version and the bot's role. */
export const gitlab: Findings = {
  named: {
    "GET /":
      "archived default_branch merge_method only_allow_merge_if_pipeline_succeeds permissions.group_access permissions.project_access.access_level squash_option",
    "GET /api/v4/personal_access_tokens/self": "scopes",
    "GET /api/v4/user": "id",
    "GET /approval_rules": "approvals_required protected_branches.name rule_type",
    "GET /members/all/ID": "access_level",
    "GET /merge_requests": "iid source_project_id target_project_id",
    "GET /merge_requests/ID":
      "created_at head_pipeline.id head_pipeline.ref head_pipeline.sha head_pipeline.status iid merge_commit_sha merge_when_pipeline_succeeds sha squash_commit_sha state target_branch web_url",
    "GET /protected_branches": "merge_access_levels.access_level name",
    "GET /push_rule": "branch_name_regex commit_message_negative_regex commit_message_regex file_name_regex",
    "GET /repository/blobs/ID": "content",
    "GET /repository/branches/NAME": "can_push commit.id developers_can_merge protected",
    "GET /repository/commits/ID/statuses": "allow_failure id name status",
    "GET /repository/compare": "commits.author_name commits.id commits.message commits.parent_ids",
    "GET /repository/files/NAME": "last_commit_id",
    "GET /repository/tree": "id mode name",
    "POST /merge_requests": "created_at iid merge_commit_sha sha squash_commit_sha state target_branch web_url",
    "POST /repository/commits": "author_name id message parent_ids",
    "PUT /merge_requests/ID/merge": "created_at iid merge_commit_sha sha squash_commit_sha state target_branch web_url",
  },
  unnamed: {
    "GET /": "merge_trains_enabled",
    "GET /merge_requests/ID": "detailed_merge_status head_pipeline",
  },
};

/** `unnamed`: GitHub's description does not promise these. */
export const github: Findings = {
  named: {
    ClassicRule:
      "data.repository.mergeQueue data.repository.ref.refUpdateRule.requiredApprovingReviewCount data.repository.ref.refUpdateRule.requiresCodeOwnerReviews data.repository.ref.refUpdateRule.requiresSignatures",
    Dequeue: "data.result",
    Enqueue: "data.result",
    "GET /": "archived default_branch id permissions.pull permissions.push private",
    "GET /branches/NAME": "protected protection.required_status_checks.contexts",
    "GET /codeowners/errors": "errors.line",
    "GET /commits/ID/check-runs":
      "check_runs.app.id check_runs.check_suite.id check_runs.conclusion check_runs.id check_runs.name",
    "GET /commits/ID/check-suites": "check_suites.app.id check_suites.status",
    "GET /commits/ID/status": "statuses.context statuses.id statuses.state",
    "GET /compare/ID...ID":
      "commits.commit.author commits.commit.message commits.parents.sha commits.sha total_commits",
    "GET /git/blobs/ID": "content",
    "GET /git/commits/ID": "tree.sha",
    "GET /git/ref/heads/NAME": "object.sha",
    "GET /git/trees/ID": "tree.mode tree.path tree.sha truncated",
    "GET /pulls": "base.repo.id head.ref head.repo.id number",
    "GET /pulls/ID":
      "base.ref created_at head.sha html_url merge_commit_sha mergeable_state merged node_id number state",
    "GET /rules/branches/NAME":
      "parameters.max_file_path_length parameters.operator parameters.pattern parameters.require_code_owner_review parameters.require_last_push_approval parameters.required_approving_review_count parameters.required_reviewers.file_patterns parameters.required_reviewers.minimum_approvals parameters.required_status_checks.context parameters.restricted_file_extensions parameters.restricted_file_paths type",
    "GET /user": "login",
    "PATCH /git/refs/heads/NAME": "object.sha",
    "POST /git/blobs": "sha",
    "POST /git/commits": "author message parents.sha sha",
    "POST /git/refs": "object.sha",
    "POST /git/trees": "sha",
    "POST /pulls": "base.ref created_at head.sha html_url merge_commit_sha merged number state",
    "PUT /pulls/ID/merge": "merged sha",
    Place:
      "data.repository.pullRequest.isInMergeQueue data.repository.pullRequest.state data.repository.pullRequest.timelineItems.nodes.reason",
    Review: "data.repository.pullRequest.reviewDecision",
  },
  unnamed: {
    "GET /": "permissions",
    "GET /branches/NAME": "protection.required_status_checks",
    "GET /compare/ID...ID": "commits.commit.author.name",
    "GET /rules/branches/NAME": "parameters",
    "POST /git/commits": "author.name",
  },
};

// Reads a pull request in GitHub's format, which Gitea and Forgejo use too.
import type { PullRequestFields } from "./host.ts";
import type { PullRequest } from "./schemas.ts";

export function pullRequestFields(pull: PullRequest): PullRequestFields {
  const unmergedState = pull.state === "open" ? "open" : "closed";
  return {
    number: pull.number,
    url: pull.html_url,
    state: pull.merged ? "merged" : unmergedState,
    head: pull.head.sha,
    base: pull.base.ref,
    // Before the merge, this is a trial merge.
    mergedAs: (pull.merged && pull.merge_commit_sha) || null,
    createdAtMs: pull.created_at,
  };
}

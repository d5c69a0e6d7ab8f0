// Opens, reads and merges the merge requests of GitLab. Source: docs.gitlab.com/api/merge_requests.

import { at, type Json, numberAt, textAt } from "../../core/json/json.ts";
import { blockOfChecks, unblocked, undecidedBlock } from "../system/git/answers.ts";
import type { Calls } from "../system/git/calls.ts";
import type { Block, HostedPullRequest, PullRequests } from "../system/git/host.ts";

export function mergeRequests(calls: Calls): PullRequests {
  const parseMergeRequest = (request: Json): HostedPullRequest => {
    const state = textAt(request, "state");
    // A fast-forward makes no commit of its own.
    const merged =
      textAt(request, "merge_commit_sha") || textAt(request, "squash_commit_sha") || textAt(request, "sha");
    return {
      number: numberAt(request, 0, "iid"),
      url: textAt(request, "web_url"),
      // It is `locked` while it is being merged.
      state: state === "merged" || state === "closed" ? state : "open",
      head: textAt(request, "sha"),
      base: textAt(request, "target_branch"),
      mergedAs: (state === "merged" && merged) || null,
      createdAtMs: Date.parse(textAt(request, "created_at")),
      block: () => findBlocker(calls, request),
    };
  };
  return {
    pullRequest: async (number) => parseMergeRequest(await calls.read(`/merge_requests/${number}`)),
    openPullRequest: ({ branch, base, title, body }) =>
      calls.write({
        method: "POST",
        path: "/merge_requests",
        body: { source_branch: branch, target_branch: base, title, description: body },
        moved: /^409/,
        value: (created) => (numberAt(created, 0, "iid") > 0 ? parseMergeRequest(created) : null),
      }),
    async findPullRequest(branch) {
      const query = { source_branch: branch, state: "all", order_by: "created_at", sort: "desc" };
      for await (const request of calls.each("/merge_requests", { query }))
        if (at(request, "source_project_id") === at(request, "target_project_id")) return numberAt(request, 0, "iid");
      return null;
    },
    async merge({ number, head }) {
      const squash = at(await calls.read(""), "squash_option") === "always";
      const message = squash ? textAt(await calls.read(`/repository/commits/${head}`), "message") : "";
      return calls.write({
        method: "PUT",
        path: `/merge_requests/${number}/merge`,
        body: { sha: head, squash, ...(message && { squash_commit_message: message }) },
        moved: /^409/,
        value: (body) => parseMergeRequest(body).mergedAs,
      });
    },
    closePullRequest: (number) =>
      calls.write({
        method: "PUT",
        path: `/merge_requests/${number}`,
        body: { state_event: "close" },
        value: () => true,
      }),
  };
}

/** Maps `detailed_merge_status` to a blocker. Any other status, such as `not_approved`, counts as waiting for a review. */
const statuses: ReadonlyMap<string, Block> = new Map([
  ["mergeable", unblocked],
  ...["unchecked", "checking", "preparing", "approvals_syncing", "not_open"].map(
    (status) => [status, undecidedBlock] as const,
  ),
  ["ci_must_pass", { blockedBy: "checks", statusText: "a pipeline must pass" }],
  ["ci_still_running", { blockedBy: "checks", statusText: "the pipeline has not finished" }],
  ["status_checks_must_pass", { blockedBy: "checks", statusText: "the external status checks must pass" }],
  ["conflict", { blockedBy: "conflict", statusText: "it conflicts with the base branch" }],
  [
    "need_rebase",
    { blockedBy: "conflict", statusText: "the base branch has moved, and takes only branches that are up to date" },
  ],
]);

async function findBlocker(calls: Calls, request: Json): Promise<Block> {
  const status = textAt(request, "detailed_merge_status");
  const byStatus = statuses.get(status) ?? {
    blockedBy: "review",
    statusText: `its status is “${status.replaceAll("_", " ")}”`,
  };
  if (byStatus.blockedBy === "conflict") return byStatus;
  if (at(await calls.read(""), "merge_trains_enabled") === true)
    return { blockedBy: "failed", statusText: "the project has merge trains, which the bot does not use" };
  const result = textAt(request, "head_pipeline", "status");
  if (["", "success", "skipped"].includes(result)) return byStatus;
  const name = `pipeline ${numberAt(request, 0, "head_pipeline", "id")}`;
  return (
    blockOfChecks([{ name, state: ["failed", "canceled"].includes(result) ? "failed" : "pending" }], []) ?? byStatus
  );
}

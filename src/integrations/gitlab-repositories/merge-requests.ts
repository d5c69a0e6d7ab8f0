// Opens, reads and merges the merge requests of GitLab. Source: docs.gitlab.com/api/merge_requests.

import type { Calls } from "../system/git/calls.ts";
import type { Host, PullRequestFields, PullRequests } from "../system/git/host.ts";
import { readPushRule } from "./protection.ts";
import * as schemas from "./schemas.ts";

const mustSquash = async (calls: Calls): Promise<boolean> =>
  (await calls.read(schemas.project, "")).squash_option === "always";

function toFields(request: schemas.WrittenMergeRequest): PullRequestFields {
  const { state } = request;
  // A fast-forward makes no commit of its own.
  const merged = request.merge_commit_sha || request.squash_commit_sha || request.sha;
  return {
    number: request.iid,
    url: request.web_url,
    // It is `locked` while it is being merged.
    state: state === "merged" || state === "closed" ? state : "open",
    // An empty head equals no approved commit, so the request can be closed but not merged.
    head: request.sha ?? "",
    base: request.target_branch,
    mergedAs: (state === "merged" && merged) || null,
    createdAtMs: request.created_at,
  };
}

export function mergeRequests(calls: Calls): PullRequests {
  return {
    async pullRequest(number) {
      const request = await calls.read(schemas.mergeRequest, `/merge_requests/${number}`);
      const block = async () => (await import("./blockers.ts")).findBlocker(calls, request);
      return { ...toFields(request), block };
    },
    openPullRequest: ({ branch, base, title, body }) =>
      calls.writeAndRead(schemas.writtenMergeRequest, {
        method: "POST",
        path: "/merge_requests",
        body: { source_branch: branch, target_branch: base, title, description: body },
        moved: /^409/,
        value: toFields,
      }),
    async findPullRequest(branch) {
      const query = { source_branch: branch, state: "all", order_by: "created_at", sort: "desc" };
      for await (const request of calls.each(schemas.mergeRequests, "/merge_requests", { query }))
        if (request.source_project_id === request.target_project_id) return request.iid;
      return null;
    },
    async merge({ number, head }, ownMessage) {
      const squash = await mustSquash(calls);
      // GitLab's own message for a merge commit would break a rule about messages.
      const hasRule = Boolean((await readPushRule(calls))?.commit_message_regex);
      const message = squash || hasRule ? await ownMessage() : "";
      const messages = {
        ...(squash && { squash_commit_message: message }),
        ...(hasRule && { merge_commit_message: message }),
      };
      return calls.writeAndRead(schemas.writtenMergeRequest, {
        method: "PUT",
        path: `/merge_requests/${number}/merge`,
        body: { sha: head, squash, ...(message && messages) },
        moved: /^409/,
        value: (merged) => toFields(merged).mergedAs,
      });
    },
    closePullRequest: (number) =>
      calls.write({
        method: "PUT",
        path: `/merge_requests/${number}`,
        body: { state_event: "close" },
      }),
  };
}

/** Source: docs.gitlab.com/api/merge_trains. */
export const mergeTrain = (calls: Calls): NonNullable<Host["queue"]> => ({
  add: async ({ number, head }) =>
    calls.writeAndRead(schemas.anything, {
      method: "POST",
      path: `/merge_trains/merge_requests/${number}`,
      body: { sha: head, squash: await mustSquash(calls) },
      moved: /^409/,
      value: (body) => body,
    }),
  remove: (number) =>
    calls.writeAndRead(schemas.cancelledMerge, {
      method: "POST",
      path: `/merge_requests/${number}/cancel_merge_when_pipeline_succeeds`,
      // GitLab reports a failure here with the status 201.
      value: ({ status }) => (status === "error" ? null : true),
    }),
});

// Opens, reads and merges the merge requests of GitLab. Source: docs.gitlab.com/api/merge_requests.

import { at, type Json, numberAt, textAt } from "../../core/json/json.ts";
import type { Calls } from "../system/git/calls.ts";
import type { Host, HostedPullRequest, PullRequests } from "../system/git/host.ts";
import { readPushRule } from "./protection.ts";

const mustSquash = async (calls: Calls): Promise<boolean> => at(await calls.read(""), "squash_option") === "always";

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
      block: async () => (await import("./blockers.ts")).findBlocker(calls, request),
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
    async merge({ number, head }, ownMessage) {
      const squash = await mustSquash(calls);
      // GitLab's own message for a merge commit would break a rule about messages.
      const hasRule = textAt(await readPushRule(calls), "commit_message_regex") !== "";
      const message = squash || hasRule ? await ownMessage() : "";
      const messages = {
        ...(squash && { squash_commit_message: message }),
        ...(hasRule && { merge_commit_message: message }),
      };
      return calls.write({
        method: "PUT",
        path: `/merge_requests/${number}/merge`,
        body: { sha: head, squash, ...(message && messages) },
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

/** Source: docs.gitlab.com/api/merge_trains. */
export const mergeTrain = (calls: Calls): NonNullable<Host["queue"]> => ({
  add: async ({ number, head }) =>
    calls.write({
      method: "POST",
      path: `/merge_trains/merge_requests/${number}`,
      body: { sha: head, squash: await mustSquash(calls) },
      moved: /^409/,
      value: (body) => body,
    }),
  remove: (number) =>
    calls.write({
      method: "POST",
      path: `/merge_requests/${number}/cancel_merge_when_pipeline_succeeds`,
      // GitLab reports a failure here with the status 201.
      value: (body) => (at(body, "status") === "error" ? null : true),
    }),
});

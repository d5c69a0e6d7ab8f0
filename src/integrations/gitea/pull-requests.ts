// Opens, reads and merges the pull requests of Gitea or Forgejo.

import { isRefusal } from "../../core/refusal.ts";
import { type Calls, catchRefusal } from "../system/git/calls.ts";
import type { Host, HostedPullRequest, PullRequests } from "../system/git/host.ts";
import { pullRequestFields } from "../system/git/pull-request-fields.ts";
import { pullRequest as openedPullRequest } from "../system/git/schemas.ts";
import { chooseMethod } from "./merge-methods.ts";
import * as schemas from "./schemas.ts";

export function pullRequests(calls: Calls, list: Host["list"]): PullRequests {
  const pullRequest = async (number: number): Promise<HostedPullRequest> => {
    const pull = await calls.read(schemas.pullRequest, `/pulls/${number}`);
    const block = async () => (await import("./blockers.ts")).findBlocker(calls, list, pull);
    return { ...pullRequestFields(pull), block };
  };
  return {
    pullRequest,
    openPullRequest: ({ branch, ...rest }) =>
      calls.writeAndRead(openedPullRequest, {
        method: "POST",
        path: "/pulls",
        body: { ...rest, head: branch },
        moved: /^409/,
        value: pullRequestFields,
      }),
    // Gitea can't filter by branch, so the newest are searched. `label` keeps the name of a deleted branch; `ref` does not.
    async findPullRequest(branch) {
      for await (const pull of calls.each(schemas.pullRequests, "/pulls", { query: { state: "all" }, maxPages: 5 }))
        if (pull?.head.label === branch && pull.head.repo_id === pull.base.repo_id) return pull.number;
      return null;
    },
    async merge({ number, head }, ownMessage) {
      const method = chooseMethod(await calls.read(schemas.repository, ""));
      // A squash would otherwise keep only the pull request's title.
      const message = method === "squash" ? await ownMessage() : "";
      const [title = "", ...lines] = message.split("\n");
      const body = {
        Do: method,
        head_commit_id: head,
        MergeTitleField: title,
        MergeMessageField: lines.join("\n").trim(),
      };
      const path = `/pulls/${number}/merge`;
      const answer = await calls.write({
        method: "POST",
        path,
        body,
        moved: /^409|^405 .*(try again|is behind)/i,
      });
      // A bot that is no admin can't read that rule, and learns of it here.
      if (answer.kind === "moved" && /is behind/.test(answer.message)) return { ...answer, isBehind: true };
      if (answer.kind !== "done") return answer;
      const after = await catchRefusal(() => pullRequest(number));
      return isRefusal(after) || after.mergedAs === null
        ? { kind: "unknown", message: `${calls.api.system} did not name the merged commit` }
        : { kind: "done", value: after.mergedAs };
    },
    closePullRequest: (number) =>
      calls.write({
        method: "PATCH",
        path: `/pulls/${number}`,
        body: { state: "closed" },
        moved: /^412/,
      }),
  };
}

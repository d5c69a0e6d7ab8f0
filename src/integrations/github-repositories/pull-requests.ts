// Opens, reads and merges the pull requests of GitHub. Source: docs.github.com/rest/pulls.

import type { PullRequests } from "../system/git/host.ts";
import { pullRequestFields } from "../system/git/pull-request-fields.ts";
import { pullRequest as openedPullRequest } from "../system/git/schemas.ts";
import type { Github } from "./graphql.ts";
import { chooseMethod, readProtection } from "./protection.ts";
import * as schemas from "./schemas.ts";

export function pullRequests(github: Github): PullRequests {
  const { calls } = github;
  return {
    async pullRequest(number) {
      const pull = await calls.read(schemas.pullRequest, `/pulls/${number}`);
      const block = async () => (await import("./blockers.ts")).findBlocker(github, pull);
      return { ...pullRequestFields(pull), block };
    },
    openPullRequest: ({ branch, ...rest }) =>
      calls.writeAndRead(openedPullRequest, {
        method: "POST",
        path: "/pulls",
        body: { ...rest, head: branch },
        moved: /^422 .*already exists/,
        value: pullRequestFields,
      }),
    async findPullRequest(branch) {
      const query = { head: `${calls.name.split("/")[0]}:${branch}`, state: "all", sort: "created", direction: "desc" };
      for await (const { number, head, base } of calls.each(schemas.pullRequests, "/pulls", { query }))
        if (head.ref === branch && head.repo?.id === base.repo.id) return number;
      return null;
    },
    async merge({ number, head, base }, ownMessage) {
      const protection = await readProtection(github, base);
      const queue = protection.hasMergeQueue ? "the branch has a merge queue" : protection.queueDoubt;
      if (queue !== null) return { kind: "moved", message: queue };
      const method = chooseMethod(protection, await calls.read(schemas.repository, ""));
      if (method === undefined)
        return { kind: "refused", refusal: calls.api.message(`no merge method is allowed for ${base}`) };
      // GitHub would otherwise write a message of its own, which lacks the trailers or breaks the rule.
      const message =
        method === "squash" || (method === "merge" && protection.hasMessageRule) ? await ownMessage() : "";
      const [title = "", ...lines] = message.split("\n");
      return calls.writeAndRead(schemas.merge, {
        method: "PUT",
        path: `/pulls/${number}/merge`,
        body: {
          sha: head,
          merge_method: method,
          ...(title && { commit_title: title, commit_message: lines.join("\n").trim() }),
        },
        moved: /^409|^405 Base branch was modified/,
        value: ({ merged, sha }) => (merged ? sha : null),
      });
    },
    closePullRequest: (number) =>
      calls.write({
        method: "PATCH",
        path: `/pulls/${number}`,
        body: { state: "closed" },
        moved: /^422/,
      }),
  };
}

// Opens, reads and merges the pull requests of GitHub. Source: docs.github.com/rest/pulls.

import { at, type Json, numberAt, textAt } from "../../core/json/json.ts";
import { blockOfChecks, type CheckResult, unblocked, undecidedBlock } from "../system/git/answers.ts";
import type { Calls } from "../system/git/calls.ts";
import type { Block, HostedPullRequest, PullRequests } from "../system/git/host.ts";
import { readProtection } from "./protection.ts";

const methodSettings: Readonly<Record<string, string>> = {
  merge: "allow_merge_commit",
  squash: "allow_squash_merge",
  rebase: "allow_rebase_merge",
};

export function pullRequests(calls: Calls): PullRequests {
  const parsePullRequest = (pull: Json): HostedPullRequest => {
    const isMerged = at(pull, "merged") === true;
    return {
      number: numberAt(pull, 0, "number"),
      url: textAt(pull, "html_url"),
      state: isMerged ? "merged" : textAt(pull, "state") === "open" ? "open" : "closed",
      head: textAt(pull, "head", "sha"),
      base: textAt(pull, "base", "ref"),
      // Before the merge, this is a trial merge.
      mergedAs: (isMerged && textAt(pull, "merge_commit_sha")) || null,
      createdAtMs: Date.parse(textAt(pull, "created_at")),
      block: () => findBlocker(calls, pull),
    };
  };
  return {
    pullRequest: async (number) => parsePullRequest(await calls.read(`/pulls/${number}`)),
    openPullRequest: ({ branch, ...rest }) =>
      calls.write({
        method: "POST",
        path: "/pulls",
        body: { ...rest, head: branch },
        moved: /^422 .*already exists/,
        value: (body) => (numberAt(body, 0, "number") > 0 ? parsePullRequest(body) : null),
      }),
    async findPullRequest(branch) {
      const query = { head: `${calls.name.split("/")[0]}:${branch}`, state: "all", sort: "created", direction: "desc" };
      for await (const pull of calls.each("/pulls", { query }))
        if (at(pull, "head", "ref") === branch && at(pull, "head", "repo", "id") === at(pull, "base", "repo", "id"))
          return numberAt(pull, 0, "number");
      return null;
    },
    async merge({ number, head, base }) {
      const repository = await calls.read("");
      const { methods } = await readProtection(calls, base);
      const method = methods.find((name) => at(repository, methodSettings[name] ?? "") !== false);
      if (method === undefined)
        return { kind: "refused", refusal: calls.api.message(`no merge method is allowed for ${base}`) };
      // A squash would otherwise take its message from the repository's settings.
      const message = method === "squash" ? textAt(await calls.read(`/git/commits/${head}`), "message") : "";
      const [title = "", ...lines] = message.split("\n");
      return calls.write({
        method: "PUT",
        path: `/pulls/${number}/merge`,
        body: {
          sha: head,
          merge_method: method,
          ...(title && { commit_title: title, commit_message: lines.join("\n").trim() }),
        },
        moved: /^409|^405 Base branch was modified/,
        value: (body) => (at(body, "merged") === true && textAt(body, "sha")) || null,
      });
    },
    closePullRequest: (number) =>
      calls.write({
        method: "PATCH",
        path: `/pulls/${number}`,
        body: { state: "closed" },
        moved: /^422/,
        value: () => true,
      }),
  };
}

/** Maps `mergeable_state` to a blocker. GitHub reports `blocked` even to a caller who may bypass the rules. */
const states: ReadonlyMap<string, Block> = new Map([
  ["clean", unblocked],
  ["has_hooks", unblocked],
  ["unstable", { blockedBy: "checks", statusText: "not all checks have passed" }],
  [
    "blocked",
    { blockedBy: "review", statusText: "the branch's protection asks for a review, or has another unmet rule" },
  ],
  ["draft", { blockedBy: "review", statusText: "it is a draft" }],
  ["dirty", { blockedBy: "conflict", statusText: "it conflicts with the base branch" }],
  [
    "behind",
    { blockedBy: "conflict", statusText: "the base branch has moved, and takes only branches that are up to date" },
  ],
]);

async function findBlocker(calls: Calls, pull: Json): Promise<Block> {
  const byState = states.get(at(pull, "draft") === true ? "draft" : textAt(pull, "mergeable_state")) ?? undecidedBlock;
  if (byState.blockedBy === "conflict") return byState;
  const protection = await readProtection(calls, textAt(pull, "base", "ref"));
  if (protection.hasMergeQueue)
    return { blockedBy: "failed", statusText: "the branch has a merge queue, which the bot does not use" };
  const commit = `/commits/${textAt(pull, "head", "sha")}`;
  const runs = await calls.all(`${commit}/check-runs`, { key: "check_runs" });
  const statuses = await calls.all(`${commit}/status`, { key: "statuses" });
  const checks = [
    ...runs.map((run) => toCheckResult(textAt(run, "name"), textAt(run, "conclusion") || "pending")),
    ...statuses.map((status) => toCheckResult(textAt(status, "context"), textAt(status, "state"))),
  ];
  const missing = protection.checks.filter((name) => !checks.some((check) => check.name === name));
  return blockOfChecks(checks, missing) ?? byState;
}

function toCheckResult(name: string, result: string): CheckResult {
  if (["success", "neutral", "skipped"].includes(result)) return { name, state: "passed" };
  return { name, state: ["pending", "action_required"].includes(result) ? "pending" : "failed" };
}

// Opens, reads and merges the pull requests of Gitea or Forgejo.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { isRefusal } from "../../core/refusal.ts";
import {
  blockOfChecks,
  type CheckResult,
  matchesGlob,
  toCommitInfo,
  unblocked,
  undecidedBlock,
} from "../system/git/answers.ts";
import { type Calls, catchRefusal, encodePath } from "../system/git/calls.ts";
import { entryAt } from "../system/git/files.ts";
import type { Block, Host, HostedPullRequest, PullRequests } from "../system/git/host.ts";

/** The merge methods in order of preference. A merge commit comes first, because it keeps the approved commit itself. */
const methods = [
  ["allow_merge_commits", "merge"],
  ["allow_rebase", "rebase"],
  ["allow_rebase_explicit", "rebase-merge"],
  ["allow_squash_merge", "squash"],
  ["allow_fast_forward_only_merge", "fast-forward-only"],
] as const;

export function pullRequests(calls: Calls, list: Host["list"]): PullRequests {
  const parsePullRequest = (pull: Json): HostedPullRequest => {
    const isMerged = at(pull, "merged") === true;
    return {
      number: numberAt(pull, 0, "number"),
      url: textAt(pull, "html_url"),
      state: isMerged ? "merged" : textAt(pull, "state") === "open" ? "open" : "closed",
      head: textAt(pull, "head", "sha"),
      base: textAt(pull, "base", "ref"),
      mergedAs: (isMerged && textAt(pull, "merge_commit_sha")) || null,
      createdAtMs: Date.parse(textAt(pull, "created_at")),
      block: () => findBlocker(calls, list, pull),
    };
  };
  const pullRequest = async (number: number) => parsePullRequest(await calls.read(`/pulls/${number}`));
  return {
    pullRequest,
    openPullRequest: ({ branch, ...rest }) =>
      calls.write({
        method: "POST",
        path: "/pulls",
        body: { ...rest, head: branch },
        moved: /^409/,
        value: (body) => (numberAt(body, 0, "number") > 0 ? parsePullRequest(body) : null),
      }),
    // Gitea can't filter by branch, so the newest are searched. `label` keeps the name of a deleted branch; `ref` does not.
    async findPullRequest(branch) {
      for await (const pull of calls.each("/pulls", { query: { state: "all" }, maxPages: 5 }))
        if (textAt(pull, "head", "label") === branch && at(pull, "head", "repo_id") === at(pull, "base", "repo_id"))
          return numberAt(pull, 0, "number");
      return null;
    },
    async merge({ number, head }) {
      const repository = await calls.read("");
      const [, method = "merge"] = methods.find(([allowed]) => at(repository, allowed) === true) ?? [];
      // A squash would otherwise keep only the pull request's title.
      const message = method === "squash" ? toCommitInfo(await calls.read(`/git/commits/${head}`)).message : "";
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
        moved: /^409|^405 .*try again/i,
        value: () => true,
      });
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
        value: () => true,
      }),
  };
}

async function findBlocker(calls: Calls, list: Host["list"], pull: Json): Promise<Block> {
  const rules = await calls.read(`/branches/${encodePath(textAt(pull, "base", "ref"))}`);
  const isMergeable = at(pull, "mergeable") === true;
  if (!isMergeable && (await hasConflict(calls, list, pull, textAt(rules, "commit", "id"))))
    return { blockedBy: "conflict", statusText: "its files have changed in the base branch" };
  const statuses = await calls.all(`/commits/${textAt(pull, "head", "sha")}/status`, { key: "statuses" });
  const checks = statuses.map(toCheckResult);
  const required = at(rules, "enable_status_check") === true ? listAt(rules, "status_check_contexts") : null;
  const patterns = required?.length === 0 ? ["*"] : (required ?? []).map((context) => textAt(context));
  const missing = patterns.filter((pattern) => !checks.some(({ name }) => matchesGlob(pattern, name)));
  const blocked = blockOfChecks(checks, missing) ?? (await findReviewBlocker(calls, pull, rules));
  if (blocked !== null) return blocked;
  if (at(pull, "draft") === true) return { blockedBy: "review", statusText: "it is a draft" };
  return isMergeable ? unblocked : undecidedBlock;
}

/** `mergeable` is also false for a while after each push to the base branch. */
async function hasConflict(calls: Calls, list: Host["list"], pull: Json, base: string): Promise<boolean> {
  const start = textAt(pull, "merge_base");
  if (start === base) return false;
  for await (const file of calls.each(`/pulls/${numberAt(pull, 0, "number")}/files`, { maxPages: 1 })) {
    const blobIdAt = async (commit: string) => (await entryAt({ list }, commit, textAt(file, "filename")))?.id;
    if ((await blobIdAt(start)) !== (await blobIdAt(base))) return true;
  }
  return false;
}

function toCheckResult(status: Json): CheckResult {
  const state = textAt(status, "status");
  const isPassed = state === "success" || state === "skipped";
  return { name: textAt(status, "context"), state: isPassed ? "passed" : state === "pending" ? "pending" : "failed" };
}

/** Only each reviewer's last review is `official`. */
async function findReviewBlocker(calls: Calls, pull: Json, rules: Json): Promise<Block | null> {
  const reviews = await calls.all(`/pulls/${numberAt(pull, 0, "number")}/reviews`);
  const states = reviews
    .filter((review) => at(review, "official") && !at(review, "dismissed"))
    .map((review) => at(review, "state"));
  const lacking = numberAt(rules, 0, "required_approvals") - states.filter((state) => state === "APPROVED").length;
  if (states.includes("REQUEST_CHANGES"))
    return { blockedBy: "review", statusText: "a reviewer has requested changes" };
  return lacking > 0
    ? { blockedBy: "review", statusText: `the branch's protection needs more approvals: ${lacking}` }
    : null;
}

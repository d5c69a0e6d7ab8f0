// Finds what keeps an open pull request of Gitea or Forgejo from being merged.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { matchesGlob, unblocked, undecidedBlock } from "../system/git/answers.ts";
import { type Calls, encodePath } from "../system/git/calls.ts";
import { blockOfChecks, type CheckResult } from "../system/git/checks.ts";
import { entryAt } from "../system/git/files.ts";
import type { Block, Host } from "../system/git/host.ts";
import { chooseMethod } from "./merge-methods.ts";
import { readAdminRule } from "./obstacles.ts";

export async function findBlocker(calls: Calls, list: Host["list"], pull: Json): Promise<Block> {
  const rules = await calls.read(`/branches/${encodePath(textAt(pull, "base", "ref"))}`);
  const isMergeable = at(pull, "mergeable") === true;
  if (!isMergeable && (await hasConflict(calls, list, pull, textAt(rules, "commit", "id"))))
    return { blockedBy: "conflict", statusText: "its files have changed in the base branch" };
  const statuses = await calls.all(`/commits/${textAt(pull, "head", "sha")}/status`, { key: "statuses" });
  const checks = statuses.map(toCheckResult);
  const required = at(rules, "enable_status_check") === true ? listAt(rules, "status_check_contexts") : null;
  const patterns = required?.length === 0 ? ["*"] : (required ?? []).map((context) => textAt(context));
  const missing = patterns.filter((pattern) => !checks.some(({ name }) => matchesGlob(pattern, name)));
  const isRequired = (name: string) => patterns.some((pattern) => matchesGlob(pattern, name));
  const byChecks = blockOfChecks(checks, { isRequired, missing, ignored: calls.settings.ignoreChecks });
  if (byChecks?.blockedBy === "failed") return byChecks;
  const byReview = await findReviewBlocker(calls, pull, rules);
  if (byReview === null && isMergeable && (await isOutdated(calls, pull, rules)))
    return { ...(byChecks ?? undecidedBlock), blockedBy: "behind" };
  const blocked = byChecks ?? byReview;
  if (blocked !== null) return blocked;
  if (at(pull, "draft") === true) return { blockedBy: "review", statusText: "it is a draft" };
  return isMergeable ? unblocked : undecidedBlock;
}

async function isOutdated(calls: Calls, pull: Json, branch: Json): Promise<boolean> {
  if (textAt(pull, "merge_base") === textAt(branch, "commit", "id")) return false;
  if (at(await readAdminRule(calls, branch), "block_on_outdated_branch") === true) return true;
  return chooseMethod(await calls.read("")) === "fast-forward-only";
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
  const [name, id] = [textAt(status, "context"), numberAt(status, 0, "id")];
  return { name, id, state: isPassed ? "passed" : state === "pending" ? "pending" : "failed" };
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

// Finds what keeps an open pull request of Gitea or Forgejo from being merged.

import { matchesGlob, unblocked, undecidedBlock } from "../system/git/answers.ts";
import { type Calls, encodePath } from "../system/git/calls.ts";
import { blockOfChecks, type CheckResult } from "../system/git/checks.ts";
import { entryAt } from "../system/git/files.ts";
import type { Block, Host } from "../system/git/host.ts";
import { chooseMethod } from "./merge-methods.ts";
import { readAdminRule } from "./obstacles.ts";
import * as schemas from "./schemas.ts";

export async function findBlocker(calls: Calls, list: Host["list"], pull: schemas.PullRequest): Promise<Block> {
  const branch = await calls.read(schemas.branch, `/branches/${encodePath(pull.base.ref)}`);
  if (!pull.mergeable && (await hasConflict(calls, list, pull, branch.commit.id)))
    return { blockedBy: "conflict", statusText: "its files have changed in the base branch" };

  const byChecks = await findCheckBlocker(calls, pull, branch);
  if (byChecks?.blockedBy === "failed") return byChecks;

  const byReview = await findReviewBlocker(calls, pull, branch);
  if (byReview === null && pull.mergeable && (await isOutdated(calls, pull, branch)))
    return { ...(byChecks ?? undecidedBlock), blockedBy: "behind" };

  const blocked = byChecks ?? byReview;
  if (blocked !== null) return blocked;
  if (pull.draft === true) return { blockedBy: "review", statusText: "it is a draft" };
  return pull.mergeable ? unblocked : undecidedBlock;
}

function requiredPatterns(branch: schemas.Branch): readonly string[] {
  if (!branch.enable_status_check) return [];
  return branch.status_check_contexts.length === 0 ? ["*"] : branch.status_check_contexts;
}

async function findCheckBlocker(
  calls: Calls,
  pull: schemas.PullRequest,
  branch: schemas.Branch,
): Promise<Block | null> {
  const statuses = await calls.all(schemas.statuses, `/commits/${pull.head.sha}/status`, { key: "statuses" });
  const checks = statuses.map(toCheckResult);

  const patterns = requiredPatterns(branch);
  const missing = patterns.filter((pattern) => !checks.some(({ name }) => matchesGlob(pattern, name)));
  const isRequired = (name: string) => patterns.some((pattern) => matchesGlob(pattern, name));
  return blockOfChecks(checks, { isRequired, missing, ignored: calls.settings.ignoreChecks });
}

async function isOutdated(calls: Calls, pull: schemas.PullRequest, branch: schemas.Branch): Promise<boolean> {
  if (pull.merge_base === branch.commit.id) return false;
  if ((await readAdminRule(calls, branch))?.block_on_outdated_branch) return true;
  return chooseMethod(await calls.read(schemas.repository, "")) === "fast-forward-only";
}

/** `mergeable` is also false for a while after each push to the base branch. */
async function hasConflict(
  calls: Calls,
  list: Host["list"],
  pull: schemas.PullRequest,
  base: string,
): Promise<boolean> {
  const start = pull.merge_base;
  if (start === base) return false;
  for await (const file of calls.each(schemas.changedFiles, `/pulls/${pull.number}/files`, { maxPages: 1 })) {
    const blobIdAt = async (commit: string) => (await entryAt({ list }, commit, file.filename))?.id;
    if ((await blobIdAt(start)) !== (await blobIdAt(base))) return true;
  }
  return false;
}

function toCheckResult({ context: name, id, status }: schemas.Status): CheckResult {
  if (status === "success" || status === "skipped") return { name, id, state: "passed" };
  return { name, id, state: status === "pending" ? "pending" : "failed" };
}

/** Only each reviewer's last review is `official`. */
async function findReviewBlocker(
  calls: Calls,
  pull: schemas.PullRequest,
  branch: schemas.Branch,
): Promise<Block | null> {
  const reviews = await calls.all(schemas.reviews, `/pulls/${pull.number}/reviews`);
  const states = reviews.filter(({ official, dismissed }) => official && !dismissed).map(({ state }) => state);
  const lacking = branch.required_approvals - states.filter((state) => state === "APPROVED").length;
  if (states.includes("REQUEST_CHANGES"))
    return { blockedBy: "review", statusText: "a reviewer has requested changes" };
  return lacking > 0
    ? { blockedBy: "review", statusText: `the branch's protection needs more approvals: ${lacking}` }
    : null;
}

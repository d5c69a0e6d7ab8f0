// Finds what keeps an open pull request of GitHub from being merged.

import { at, type Json, numberAt, textAt } from "../../core/json/json.ts";
import { queueNotAllowed, unblocked, undecidedBlock } from "../system/git/answers.ts";
import { type Calls, Refused } from "../system/git/calls.ts";
import { blockOfChecks, type CheckResult, newestRuns } from "../system/git/checks.ts";
import type { Block } from "../system/git/host.ts";
import type { Github } from "./graphql.ts";
import { type Protection, readProtection } from "./protection.ts";
import { readPlace } from "./queue.ts";

const lacksReview: Block = {
  blockedBy: "review",
  statusText: "the branch's protection asks for a review, or has another unmet rule",
};

/** Maps `mergeable_state` to a blocker. GitHub reports `blocked` even to a caller who may bypass the rules. */
const states: ReadonlyMap<string, Block> = new Map([
  ["clean", unblocked],
  ["has_hooks", unblocked],
  ["unstable", { blockedBy: "checks", statusText: "not all checks have passed" }],
  ["blocked", lacksReview],
  ["draft", { blockedBy: "review", statusText: "it is a draft" }],
]);

const reviewQuery = `query Review($owner: String!, $name: String!, $number: Int!) {
  repository(owner: $owner, name: $name) { pullRequest(number: $number) { reviewDecision } }
}`;

export async function findBlocker(github: Github, pull: Json): Promise<Block> {
  const protection = await readProtection(github, textAt(pull, "base", "ref"));
  const { queueDoubt } = protection;
  // A pull request that the bot may have queued must not look as if it had left the queue.
  if (queueDoubt !== null && github.calls.settings.mergeQueue === true)
    throw new Refused(github.calls.api.unreachable(queueDoubt));
  if (queueDoubt !== null) return { blockedBy: "checks", statusText: queueDoubt };
  if (!protection.hasMergeQueue) return findOutsideQueue(github, pull, protection);
  const place = await readPlace(github, numberAt(pull, 0, "number"));
  if (github.calls.settings.mergeQueue !== true) return { ...place, ...queueNotAllowed };
  if (place === null) throw github.calls.notUnderstood();
  const outside = await findOutsideQueue(github, pull, protection);
  // The queue does not heed a check that the branch does not require.
  const block = place.queue === "queued" && outside.blockedBy !== "failed" ? unblocked : outside;
  return block.blockedBy === null ? { ...block, ...place } : { ...place, ...block };
}

async function findOutsideQueue(github: Github, pull: Json, protection: Protection): Promise<Block> {
  const { calls } = github;
  const state = at(pull, "draft") === true ? "draft" : textAt(pull, "mergeable_state");
  if (state === "dirty") return { blockedBy: "conflict", statusText: "it conflicts with the base branch" };
  const runs = await readRuns(calls, textAt(pull, "head", "sha"));
  const rules = {
    isRequired: (name: string) => protection.checks.includes(name),
    missing: protection.checks.filter((name) => !runs.some((run) => run.name === name)),
    ignored: calls.settings.ignoreChecks,
  };
  // These states let the pull request pass below, and don't say that GitHub takes all its checks as passed.
  const isDoubtful = state === "unstable" || (state === "behind" && protection.hasMergeQueue);
  const byChecks = blockOfChecks(runs, rules) ?? (isDoubtful ? blockOfChecks(inOwnSuites(runs), rules) : null);
  if (byChecks?.blockedBy === "failed") return byChecks;
  // A queue tests the pull request on the newest commit by itself.
  if (state === "behind" && protection.hasMergeQueue) return byChecks ?? unblocked;
  if (state === "behind")
    return (await awaitsReview(github, pull, protection))
      ? (byChecks ?? lacksReview)
      : { ...(byChecks ?? undecidedBlock), blockedBy: "behind" };
  // `unstable` means that all required checks have passed. Runs that were replaced or are ignored explain the rest.
  const isExplained = state === "unstable" && runs.some((run) => run.state !== "passed");
  return byChecks ?? (isExplained ? unblocked : (states.get(state) ?? undecidedBlock));
}

/** `behind` hides a missing review. Until the review is there, each update would be outdated again. */
async function awaitsReview({ graphql }: Github, pull: Json, { reviewRules }: Protection): Promise<boolean> {
  const found =
    reviewRules.length > 0 ? await graphql.find(reviewQuery, { number: numberAt(pull, 0, "number") }) : null;
  return ["REVIEW_REQUIRED", "CHANGES_REQUESTED"].includes(textAt(found, "pullRequest", "reviewDecision"));
}

interface Run extends CheckResult {
  readonly suite?: number;
  readonly isCancelled?: boolean;
}

/** All workflows of GitHub Actions are one app, and a run does not name its workflow. So a newer suite may be another's. */
const inOwnSuites = (runs: readonly Run[]): readonly CheckResult[] =>
  runs.filter(({ isCancelled }) => !isCancelled).map((run) => ({ ...run, source: `${run.source} ${run.suite}` }));

async function readRuns(calls: Calls, head: string): Promise<readonly Run[]> {
  const listed = await calls.all(`/commits/${head}/check-runs`, { key: "check_runs" });
  const statuses = await calls.all(`/commits/${head}/status`, { key: "statuses" });
  const runs = listed.map((run) => ({
    ...toCheckResult(run, textAt(run, "name"), textAt(run, "conclusion") || "pending"),
    source: appOf(run),
    suite: numberAt(run, 0, "check_suite", "id"),
    isCancelled: at(run, "conclusion") === "cancelled",
  }));
  // A workflow that cancels its earlier run may list its own jobs only later.
  const hasCancelled = newestRuns(runs).some(({ isCancelled }) => isCancelled);
  const suites = hasCancelled ? await calls.all(`/commits/${head}/check-suites`, { key: "check_suites" }) : [];
  const busyApps = suites.filter((suite) => at(suite, "status") !== "completed").map(appOf);
  return [
    ...runs.map((run): Run => (run.isCancelled && busyApps.includes(run.source) ? { ...run, state: "pending" } : run)),
    ...statuses.map((status) => toCheckResult(status, textAt(status, "context"), textAt(status, "state"))),
  ];
}

const appOf = (item: Json): string => String(numberAt(item, 0, "app", "id"));

function toCheckResult(item: Json, name: string, result: string): CheckResult {
  const id = numberAt(item, 0, "id");
  if (["success", "neutral", "skipped"].includes(result)) return { name, id, state: "passed" };
  return { name, id, state: ["pending", "action_required"].includes(result) ? "pending" : "failed" };
}

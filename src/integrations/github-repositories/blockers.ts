// Finds what keeps an open pull request of GitHub from being merged.

import type { Zod } from "../system/answer-schema.ts";
import { queueNotAllowed, unblocked, undecidedBlock } from "../system/git/answers.ts";
import { type Calls, Refused } from "../system/git/calls.ts";
import { blockOfChecks, type CheckResult, type CheckRules, newestRuns } from "../system/git/checks.ts";
import type { Block } from "../system/git/host.ts";
import type { Github } from "./graphql.ts";
import { type Protection, readProtection } from "./protection.ts";
import { readPlace } from "./queue.ts";
import * as schemas from "./schemas.ts";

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
const reviewAnswer = (z: Zod) =>
  z.object({ pullRequest: z.nullable(z.object({ reviewDecision: z.nullable(z.string()) })) });

export async function findBlocker(github: Github, pull: schemas.PullRequest): Promise<Block> {
  const protection = await readProtection(github, pull.base.ref);
  const { queueDoubt } = protection;
  // A pull request that the bot may have queued must not look as if it had left the queue.
  if (queueDoubt !== null && github.calls.settings.mergeQueue === true)
    throw new Refused(github.calls.api.unreachable(queueDoubt));
  if (queueDoubt !== null) return { blockedBy: "checks", statusText: queueDoubt };
  if (!protection.hasMergeQueue) return findOutsideQueue(github, pull, protection);
  const place = await readPlace(github, pull.number);
  if (github.calls.settings.mergeQueue !== true) return { ...place, ...queueNotAllowed };
  if (place === null) throw github.calls.notUnderstood();
  const outside = await findOutsideQueue(github, pull, protection);
  // The queue does not heed a check that the branch does not require.
  const block = place.queue === "queued" && outside.blockedBy !== "failed" ? unblocked : outside;
  return block.blockedBy === null ? { ...block, ...place } : { ...place, ...block };
}

async function findOutsideQueue(github: Github, pull: schemas.PullRequest, protection: Protection): Promise<Block> {
  const { calls } = github;
  const state = pull.draft === true ? "draft" : pull.mergeable_state;
  if (state === "dirty") return { blockedBy: "conflict", statusText: "it conflicts with the base branch" };
  const runs = await readRuns(calls, pull.head.sha);
  const byChecks = findCheckBlocker(runs, { state, protection, ignored: calls.settings.ignoreChecks });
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

interface CheckFacts extends Pick<CheckRules, "ignored"> {
  readonly state: string;
  readonly protection: Protection;
}

function findCheckBlocker(runs: readonly Run[], { state, protection, ignored }: CheckFacts): Block | null {
  const rules = {
    isRequired: (name: string) => protection.checks.includes(name),
    missing: protection.checks.filter((name) => !runs.some((run) => run.name === name)),
    ignored,
  };
  // These states let the pull request pass, and don't say that GitHub takes all its checks as passed.
  const isDoubtful = state === "unstable" || (state === "behind" && protection.hasMergeQueue);
  return blockOfChecks(runs, rules) ?? (isDoubtful ? blockOfChecks(inOwnSuites(runs), rules) : null);
}

/** `behind` hides a missing review. Until the review is there, each update would be outdated again. */
async function awaitsReview(
  { graphql }: Github,
  pull: schemas.PullRequest,
  { reviewRules }: Protection,
): Promise<boolean> {
  if (reviewRules.length === 0) return false;
  const decision = (await graphql.find(reviewAnswer, reviewQuery, { number: pull.number }))?.pullRequest
    ?.reviewDecision;
  return decision === "REVIEW_REQUIRED" || decision === "CHANGES_REQUESTED";
}

interface Run extends CheckResult {
  readonly suite?: string;
  readonly isCancelled?: boolean;
}

/** All workflows of GitHub Actions are one app, and a run does not name its workflow. So a newer suite may be another's. */
const inOwnSuites = (runs: readonly Run[]): readonly CheckResult[] =>
  runs.filter(({ isCancelled }) => !isCancelled).map((run) => ({ ...run, source: `${run.source} ${run.suite}` }));

async function readRuns(calls: Calls, head: string): Promise<readonly Run[]> {
  const listed = await calls.all(schemas.checkRuns, `/commits/${head}/check-runs`, { key: "check_runs" });
  const statuses = await calls.all(schemas.statuses, `/commits/${head}/status`, { key: "statuses" });
  const runs = listed.map((run) => ({
    ...toCheckResult(run.id, run.name, run.conclusion || "pending"),
    source: keyOf(run.app),
    suite: keyOf(run.check_suite),
    isCancelled: run.conclusion === "cancelled",
  }));
  // A workflow that cancels its earlier run may list its own jobs only later.
  const hasCancelled = newestRuns(runs).some(({ isCancelled }) => isCancelled);
  const suites = hasCancelled
    ? await calls.all(schemas.checkSuites, `/commits/${head}/check-suites`, { key: "check_suites" })
    : [];
  const busyApps = suites.filter(({ status }) => status !== "completed").map(({ app }) => keyOf(app));
  return [
    ...runs.map((run): Run => (run.isCancelled && busyApps.includes(run.source) ? { ...run, state: "pending" } : run)),
    ...statuses.map(({ id, context, state }) => toCheckResult(id, context, state)),
  ];
}

const keyOf = (reference: schemas.Reference): string => (reference === null ? "deleted" : String(reference.id));

function toCheckResult(id: number, name: string, result: string): CheckResult {
  if (["success", "neutral", "skipped"].includes(result)) return { name, id, state: "passed" };
  return { name, id, state: ["pending", "action_required"].includes(result) ? "pending" : "failed" };
}

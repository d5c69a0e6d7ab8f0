// Takes a pull request out of its queue, closes it and deletes its branch.
// That only keeps a change from happening, so no halt or freeze holds it back.

import { sentence } from "../../../changes/render/request.ts";
import type { HostAnswer, PullRequest } from "../../../core/ports/git.ts";
import type { CommitProgress } from "../../../core/records/commit-progress.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { findCommit } from "./find-commit.ts";
import { isMerged, type MergedPullRequest } from "./merged.ts";
import { type Entry, record } from "./record.ts";
import { branchName, type CommitRun, commitProgress, mayBeQueued } from "./run.ts";
import { mayStillTakeEffect } from "./send.ts";

type Result = "done" | "again" | Refusal;

export async function cleanUp(
  run: CommitRun,
  request: Request,
  onLateMerge: (pull: MergedPullRequest) => Promise<void>,
): Promise<Result> {
  const { repository } = run;
  const [progress, branch] = [commitProgress(request), branchName(request)];
  const mayStillLand = mayStillTakeEffect(run, progress);
  const pull = await readPullRequest(run, request);
  if (isRefusal(pull)) return mayBeQueued(progress) ? closeUnread(run, request, pull) : pull;
  if (mayStillLand && pull?.state !== "merged" && pull?.queue !== "queued") return "again";
  const isBotBranch = await isOwnBranch(run, request);
  if (isBotBranch !== true) return isBotBranch === false ? finishCleanUp(run, {}) : isBotBranch;
  const begun = progress.cleanUp === undefined ? await beginCleanUp(run, request, pull) : request;
  if (isRefusal(begun)) return begun;
  // If this fails, the host still drops a closed pull request from its queue.
  if (pull?.queue === "queued") await repository.dequeue(pull.number);
  // Only the next read shows whether a merge came first.
  if (pull?.state === "open") return toResult(await repository.closePullRequest(pull.number)) ?? "again";
  if (pull?.state === "merged" && progress.landed === undefined) {
    if (!isMerged(pull)) return "again";
    await onLateMerge(pull);
  }
  // The queue is free for the next request, however long the branch takes to delete.
  if (pull?.state === "closed" && mayBeQueued(progress)) await record(run, { progress: { queue: { state: "out" } } });
  const closedNote = pull?.state === "closed" ? `Pull request #${pull.number} is closed without a merge. ` : "";
  const event = { code: "pull-request.closed", says: `${closedNote}Branch ${branch} is deleted.` } as const;
  return toResult(await repository.deleteBranch(branch)) ?? finishCleanUp(run, { event });
}

/** The queue does not wait until the host shows the pull request again. */
async function closeUnread(run: CommitRun, request: Request, unread: Refusal): Promise<Refusal> {
  const { pullRequest, cleanUp } = commitProgress(request);
  if (pullRequest === undefined || mayStillTakeEffect(run, commitProgress(request))) return unread;
  const pull = { ...pullRequest, state: "open", queue: "queued" } as const;
  const begun = cleanUp === undefined ? await beginCleanUp(run, request, pull) : request;
  if (!isRefusal(begun)) await run.repository.closePullRequest(pull.number);
  return unread;
}

/** The request may have ended after the call that opened it, and before the answer. */
async function readPullRequest(run: CommitRun, request: Request): Promise<PullRequest | null | Refusal> {
  const { commit, pullRequest } = commitProgress(request);
  if (pullRequest !== undefined) return run.repository.pullRequest(pullRequest.number);
  return commit === undefined ? null : run.repository.findPullRequest(branchName(request));
}

/** Somebody else may have taken the name. Gitea creates the branch before the commit, so it can still be at the parent. */
async function isOwnBranch(run: CommitRun, request: Request): Promise<boolean | Refusal> {
  const { commit, cleanUp, parent = "" } = commitProgress(request);
  if (commit !== undefined || cleanUp !== undefined) return true;
  const head = await run.repository.head(branchName(request));
  const botCommit = head === null || isRefusal(head) || head.commit === parent ? head : await findCommit(run, parent);
  return isRefusal(botCommit) ? botCommit : botCommit !== null;
}

async function beginCleanUp(
  run: CommitRun,
  request: Request,
  pull: Pick<PullRequest, "number" | "url" | "state" | "queue"> | null,
): Promise<Request | Refusal> {
  const { pullRequest } = commitProgress(request);
  const queueClause = pull?.queue === "queued" ? `takes pull request #${pull.number} out of the merge queue, ` : "";
  const closeClause =
    pull?.state === "open" ? `${queueClause}closes ${queueClause ? "it" : `pull request #${pull.number}`} and ` : "";
  const message = `The request has ended, so the bot ${closeClause}deletes branch ${branchName(request)}.`;
  const mayBeOwnMerge = pull?.state === "merged" && pullRequest !== undefined;
  const progress: CommitProgress = {
    cleanUp: "begun",
    ...(pull && { pullRequest: pullRequest ?? { number: pull.number, url: pull.url, mergeBy: run.deps.clock.now() } }),
    ...(!mayBeOwnMerge && { sentAt: null }),
  };
  return (
    run.deps.checkAuditWritable() ?? record(run, { event: { code: "pull-request.closing", says: message }, progress })
  );
}

async function finishCleanUp(run: CommitRun, entry: Entry): Promise<Result> {
  const recorded = await record(run, {
    ...entry,
    progress: { sentAt: null, cleanUp: "done" },
    also: (tx) => tx.locks.free(run.id).then(() => null),
  });
  return isRefusal(recorded) ? recorded : "done";
}

/** Returns null if the host carried out the call. */
function toResult(answer: HostAnswer<null>): Result | null {
  if (answer.kind === "done") return null;
  if (answer.kind === "refused") return answer.refusal;
  return answer.kind === "moved"
    ? "again"
    : refuse("target-unreachable", sentence(answer.message), "The bot tries again.");
}

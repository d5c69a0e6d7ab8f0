// Waits until a pull request is merged, and follows what people do to it meanwhile. It holds back no other change while it waits.

import { backoffMs } from "../../../core/async/backoff.ts";
import type { Poller, PullRequest } from "../../../core/ports/git.ts";
import { awaitsMerge, type Request } from "../../../core/records/request.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { checkNotStopped } from "../../../dispatch/api/policy.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { approvedHead } from "./approved.ts";
import { merge, unlockBranch } from "./merge.ts";
import { describeMerge, isMerged, type MergedPullRequest } from "./merged.ts";
import { openPollBudget } from "./poll-budget.ts";
import { failed, type PollResult, refused, type Unmerged, waits } from "./poll-result.ts";
import { findLateStop, inQueue, noteOutside, type QueueWatch, watchQueued } from "./queue.ts";
import { record, showWait } from "./record.ts";
import { type CommitRun, commitProgress, mayBeQueued, storedRequest } from "./run.ts";
import { mayStillTakeEffect } from "./send.ts";
import { acceptUpdate, updateBranch } from "./update-branch.ts";

const [minPollMs, maxPollMs, maxQueuedPollMs] = [1_000, 30_000, 15_000];
/** Each attempt renders the apps again. */
const mergeBackoff = { firstMs: 1_000, maxMs: 5 * minuteMs };
/** An estimate of the calls for planning again and trying to merge. */
const callsPerAttempt = 20;

/** Returns why the request fails, or null once the pull request is merged or the signal aborts. */
export async function awaitMerge(
  execution: ExecutionContext,
  run: CommitRun,
  signal: AbortSignal,
): Promise<string | null> {
  const { clock } = run.deps;
  const startedAt = clock.now();
  const watch: QueueWatch = { execution };
  const budget = openPollBudget(run);
  for (let tries = 0; !signal.aborted;) {
    const request = await storedRequest(run);
    const polled = awaitsMerge(request)
      ? await pollPullRequest(watch, run, request, budget)
      : ({ kind: "merged" } as const);
    // This also frees a lock that an earlier holder took before a crash.
    const isFree = await unlockBranch(run);
    if (polled.kind === "failed") return polled.message;
    if (polled.kind === "merged") return null;
    await showWait(run, request, polled.message);
    const isQueued = mayBeQueued(commitProgress(await storedRequest(run)));
    const pollMs = Math.min(
      isQueued ? maxQueuedPollMs : maxPollMs,
      Math.max(minPollMs, (clock.now() - startedAt) / 10),
    );
    if (polled.kind === "tried") budget.charge(callsPerAttempt);
    // One that holds its branch or its queue is not slowed down. A branch has one such at a time.
    const isHolding = !isFree || isQueued;
    if (isHolding) budget.waive();
    const usualMs = polled.kind === "tried" && !isHolding ? backoffMs(tries++, mergeBackoff) : pollMs;
    const waitMs = isHolding ? usualMs : Math.max(usualMs, await budget.pauseMs(request));
    const leftMs = (commitProgress(request).pullRequest?.mergeBy ?? 0) - clock.now();
    const until = clock.now() + Math.min(waitMs, Math.max(minPollMs, leftMs));
    if (polled !== inQueue) await clock.wait(until - clock.now(), signal);
    // A halt or a freeze does not wait for the next look at the host.
    else
      do await clock.wait(minPollMs, signal);
      while (!signal.aborted && clock.now() < until && (await checkNotStopped(run.deps, request)) === null);
  }
  return null;
}

async function pollPullRequest(
  watch: QueueWatch,
  run: CommitRun,
  request: Request,
  poller: Poller,
): Promise<PollResult> {
  const progress = commitProgress(request);
  const { number = 0, mergeBy = 0 } = progress.pullRequest ?? {};
  // This is checked before the read, so that no merge can land after a read that counts as final.
  const isSent = mayStillTakeEffect(run, progress);
  const pull = await run.repository.pullRequest(number, poller);
  if (!isRefusal(pull) && isMerged(pull)) return recordMerge(watch, run, request, pull);
  const isQueued = isRefusal(pull) ? mayBeQueued(progress) : pull.queue === "queued";
  if (isSent && !isQueued) return waits("The host has not confirmed the merge yet.");
  if (!isRefusal(pull) && !isQueued && typeof progress.sentAt === "number")
    await record(run, { progress: { sentAt: null } });
  const result = isRefusal(pull) ? waits(pull.message) : await findMergeBlocker(watch, run, request, pull);
  if (result?.kind === "failed") return result;
  if (run.deps.clock.now() >= mergeBy) {
    const detail = isQueued ? "It was still in the merge queue." : (result?.message ?? request.says);
    return failed(`Pull request #${number} was not merged in time. ${detail}`);
  }
  if (isQueued) return watchQueued(watch, run, request, pull);
  if (result !== null || isRefusal(pull)) return result ?? waits("");
  return advance(watch.execution, run, request, pull);
}

async function advance(
  execution: ExecutionContext,
  run: CommitRun,
  request: Request,
  pull: PullRequest,
): Promise<PollResult> {
  const stopRefusal = await checkNotStopped(run.deps, request);
  if (stopRefusal !== null) return refused(stopRefusal, "waits");
  const answer = pull.blockedBy === "behind" ? ({ kind: "behind" } as const) : await merge(execution, run, pull);
  switch (answer.kind) {
    case "done":
      return { kind: "merged" };
    case "queued":
      return inQueue;
    case "behind":
      return updateBranch(execution, run, request, pull);
    case "not-merged":
      return { kind: "tried", message: `The merge did not succeed yet: ${answer.message}` };
    case "denied":
      return refused(answer.refusal);
  }
}

async function recordMerge(
  watch: QueueWatch,
  run: CommitRun,
  request: Request,
  pull: MergedPullRequest,
): Promise<PollResult> {
  const { entry, isAsApproved, message } = describeMerge(run, request, pull, await findLateStop(watch, run, request));
  const progress = { ...entry.progress, ...(!isAsApproved && { unfollowedMerge: "unapproved" as const }) };
  if (isRefusal(await record(run, { ...entry, progress, says: "" }))) return waits(message);
  return isAsApproved ? { kind: "merged" } : failed(`${message} The bot does not follow that.`);
}

/** Returns null if nothing on the host keeps the bot from its next step. */
async function findMergeBlocker(
  watch: QueueWatch,
  run: CommitRun,
  request: Request,
  pull: PullRequest,
): Promise<Unmerged | null> {
  const { commit, updates } = commitProgress(request);
  const [name, detail] = [`pull request #${pull.number}`, oneLine(pull.statusText, 300)];
  if (pull.state === "merged") return waits("The host has not named the merged commit yet.");
  if (pull.state === "closed") return failed(`Somebody closed ${name}.`);
  if (pull.base !== run.change.branch)
    return failed(`Somebody changed the base branch of ${name}, so the bot does not merge it.`);
  if (pull.head !== commit?.id)
    return (
      (pull.queue === "queued" ? null : await acceptUpdate(run, request, pull)) ??
      failed(`Somebody pushed to ${name}, so the bot does not merge it.`)
    );
  if (pull.blockedBy === "rule") return failed(`The bot can't merge ${name}: ${detail}.`);
  const outside = pull.queue === "queued" ? null : await noteOutside(watch, run, request, pull);
  if (outside !== null) return outside;
  switch (pull.blockedBy) {
    case "failed":
      return failed(`The checks of ${name} failed: ${detail}.`);
    case "conflict": {
      // Planning again names the commit that came between, and offers a new request.
      const planned = await approvedHead(watch.execution, run, request);
      const cause = isRefusal(planned) && planned.code === "plan-drifted" ? ` ${planned.message} ${planned.hint}` : "";
      return failed(`There is a conflict in ${name}: ${detail}.${cause}`);
    }
    case "checks":
      return waits(`Waiting for the checks: ${detail}`);
    case "review":
      return waits(`The Git host wants its own review: ${detail}`);
    case "behind":
      return null;
    case null: {
      const startBy = (updates?.seenAt ?? -Infinity) + run.repository.settings.checksStartWithinMs;
      return run.deps.clock.now() < startBy ? waits("Waiting for the checks of the new head to start.") : null;
    }
  }
}

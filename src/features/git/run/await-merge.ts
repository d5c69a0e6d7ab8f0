// Waits until a pull request can be merged, and follows what people do to it meanwhile. It holds no lock while it waits.

import { backoffMs } from "../../../core/async/backoff.ts";
import type { PullRequest } from "../../../core/ports/git.ts";
import { awaitsMerge, type Request } from "../../../core/records/request.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { merge, unlockBranch } from "./merge.ts";
import { describeMerge, isMerged } from "./merged.ts";
import { record, showWait } from "./record.ts";
import { type CommitRun, commitProgress, isWorthWaiting, storedRequest } from "./run.ts";
import { checkNotStopped, mayStillTakeEffect } from "./send.ts";

const [minPollMs, maxPollMs] = [1_000, 30_000];
/** Each attempt renders the apps again. */
const mergeBackoff = { firstMs: 1_000, maxMs: 5 * minuteMs };

type PollResult =
  | { readonly kind: "waits" | "tried" | "failed"; readonly message: string }
  | { readonly kind: "merged" };

/** Returns why the request fails, or null once the pull request is merged or the signal aborts. */
export async function awaitMerge(
  execution: ExecutionContext,
  run: CommitRun,
  signal: AbortSignal,
): Promise<string | null> {
  const { clock } = run.deps;
  const startedAt = clock.now();
  for (let tries = 0; !signal.aborted; ) {
    const request = await storedRequest(run);
    const polled = awaitsMerge(request)
      ? await pollPullRequest(execution, run, request)
      : ({ kind: "merged" } as const);
    // This also frees a lock that an earlier holder took before a crash.
    const isFree = await unlockBranch(run);
    if (polled.kind === "failed") return polled.message;
    if (polled.kind === "merged") return null;
    await showWait(run, request, polled.message);
    const pollMs = Math.min(maxPollMs, Math.max(minPollMs, (clock.now() - startedAt) / 10));
    const waitMs = polled.kind === "tried" && isFree ? backoffMs(tries++, mergeBackoff) : pollMs;
    const leftMs = (commitProgress(request).pullRequest?.mergeBy ?? 0) - clock.now();
    await clock.wait(Math.min(waitMs, Math.max(minPollMs, leftMs)), signal);
  }
  return null;
}

async function pollPullRequest(execution: ExecutionContext, run: CommitRun, request: Request): Promise<PollResult> {
  const progress = commitProgress(request);
  const { number = 0, mergeBy = 0 } = progress.pullRequest ?? {};
  // This is checked before the read, so that no merge can land after a read that counts as final.
  const isMerging = mayStillTakeEffect(run, progress);
  const pull = await run.repository.pullRequest(number);
  if (!isRefusal(pull) && isMerged(pull)) {
    const { entry, isAsApproved, message } = describeMerge(run, request, pull);
    const recorded = await record(run, { ...entry, says: "" });
    if (isRefusal(recorded)) return { kind: "waits", message };
    return isAsApproved ? { kind: "merged" } : { kind: "failed", message: `${message} The bot does not follow that.` };
  }
  if (isMerging) return { kind: "waits", message: "The host has not confirmed the merge yet." };
  if (!isRefusal(pull) && typeof progress.sentAt === "number") await record(run, { progress: { sentAt: null } });
  const result = isRefusal(pull)
    ? ({ kind: "waits", message: pull.message } as const)
    : findMergeBlocker(run, request, pull);
  if (result?.kind === "failed") return result;
  if (run.deps.clock.now() >= mergeBy)
    return {
      kind: "failed",
      message: `Pull request #${number} was not merged in time. ${result?.message ?? request.says}`,
    };
  if (result !== null || isRefusal(pull)) return result ?? { kind: "waits", message: "" };
  const stopRefusal = await checkNotStopped(run, request);
  const answer =
    stopRefusal === null ? await merge(execution, run, pull) : ({ kind: "denied", refusal: stopRefusal } as const);
  if (answer.kind === "done") return { kind: "merged" };
  if (answer.kind === "not-merged")
    return { kind: "tried", message: `The merge did not succeed yet: ${answer.message}` };
  const { refusal } = answer;
  if (!isWorthWaiting(refusal)) return { kind: "failed", message: `Not merged: ${refusal.message} ${refusal.hint}` };
  const isCheap = stopRefusal !== null || refusal.code === "busy";
  return { kind: isCheap ? "waits" : "tried", message: `The merge waits: ${refusal.message}` };
}

/** Returns null if nothing on the host keeps the pull request from being merged. */
function findMergeBlocker(
  { change }: CommitRun,
  request: Request,
  pull: PullRequest,
): Exclude<PollResult, { kind: "merged" }> | null {
  const [name, detail] = [`pull request #${pull.number}`, oneLine(pull.statusText, 300)];
  const failed = (message: string) => ({ kind: "failed", message }) as const;
  if (pull.state === "merged") return { kind: "waits", message: "The host has not named the merged commit yet." };
  if (pull.state === "closed") return failed(`Somebody closed ${name}.`);
  if (pull.head !== commitProgress(request).commit?.id)
    return failed(`Somebody pushed to ${name}, so the bot does not merge it.`);
  if (pull.base !== change.branch)
    return failed(`Somebody changed the base branch of ${name}, so the bot does not merge it.`);
  switch (pull.blockedBy) {
    case "failed":
      return failed(`The checks of ${name} failed: ${detail}`);
    case "conflict":
      return failed(`There is a conflict in ${name}: ${detail}`);
    case "checks":
      return { kind: "waits", message: `Waiting for the checks: ${detail}` };
    case "review":
      return { kind: "waits", message: `The Git host wants its own review: ${detail}` };
    case null:
      return null;
  }
}

// Watches a pull request in the host's merge queue, and takes it out as soon as the bot would no longer merge it itself.

import type { PullRequest } from "../../../core/ports/git.ts";
import type { CommitProgress } from "../../../core/records/commit-progress.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { hashOf } from "./approved.ts";
import { failed, refused, type Unmerged, waits } from "./poll-result.ts";
import { recheck, recheckAllowed } from "./recheck.ts";
import { record } from "./record.ts";
import { type CommitRun, commitProgress, isWorthWaiting } from "./run.ts";

/** What this process has seen. After a crash, everything is checked again. */
export interface QueueWatch {
  readonly execution: ExecutionContext;
  planned?: { readonly head: string; readonly at: number };
  outSince?: number | undefined;
}

/** The plan also depends on the cluster, which can change while the branch does not. */
const planAgainMs = minuteMs;
/** A host may show the end of the queue's entry before it shows the merge. */
const showMergeWithinMs = 10_000;

export const inQueue = waits("It is in the merge queue. The bot takes it out if the request may no longer run.");

export async function recordQueued(run: CommitRun, request: Request, { number }: PullRequest): Promise<void> {
  const event = { code: "pull-request.queued", says: `Pull request #${number} is in the merge queue.` } as const;
  await record(run, { event, progress: { sentAt: null, queue: { ...commitProgress(request).queue, state: "in" } } });
}

/** Also for one that somebody else has queued. `pull` is a refusal if the host does not say where it is. */
export async function watchQueued(
  watch: QueueWatch,
  run: CommitRun,
  request: Request,
  pull: PullRequest | Refusal,
): Promise<Unmerged> {
  const { queue } = commitProgress(request);
  watch.outSince = undefined;
  if (queue?.state === "leaving") return takeOut(run, request, queue.stop ?? "");
  if (!isRefusal(pull) && queue?.state !== "in") await recordQueued(run, request, pull);
  const refusal =
    (await recheckAllowed(watch.execution, run, request)) ??
    (isRefusal(pull) ? pull : await checkDigest(watch, run, pull));
  if (refusal === null) return inQueue;
  // The end of the request takes it out too, and reports a merge that came first.
  return isRefusal(pull) || isWorthWaiting(refusal) ? takeOut(run, request, refusal.message) : refused(refusal);
}

async function checkDigest(watch: QueueWatch, run: CommitRun, pull: PullRequest): Promise<Refusal | null> {
  const { repository, change, deps } = run;
  const head = await repository.head(change.branch);
  if (isRefusal(head)) return head;
  const { planned } = watch;
  if (planned !== undefined && planned.head === head?.commit && deps.clock.now() < planned.at + planAgainMs)
    return null;
  const checked = await recheck(watch.execution, run, pull);
  if (isRefusal(checked)) return (await hasLanded(run, pull)) ? null : checked;
  watch.planned = { head: checked.head, at: deps.clock.now() };
  const recorded = await record(run, checked.entry);
  return isRefusal(recorded) ? { ...recorded, code: "busy" } : null;
}

/** The queue may have merged it while the plan was made, which then finds nothing left to change. */
async function hasLanded({ repository, change }: CommitRun, { number }: PullRequest): Promise<boolean> {
  const [pull, head] = await Promise.all([repository.pullRequest(number), repository.head(change.branch)]);
  if (!isRefusal(pull) && pull.state === "merged") return true;
  if (head === null || isRefusal(head)) return false;
  const texts = await Promise.all(change.files.map(({ path }) => repository.readFile(head.commit, path)));
  return texts.every((text, index) => typeof text === "string" && hashOf(text) === change.files[index]?.after);
}

/** It only keeps a change from happening, so no halt or freeze holds it back. */
export async function takeOut(run: CommitRun, request: Request, stop: string): Promise<Unmerged> {
  const { queue, pullRequest } = commitProgress(request);
  const number = pullRequest?.number ?? 0;
  const says = `The bot takes pull request #${number} out of the merge queue. ${stop}`;
  const entry = {
    event: { code: "pull-request.dequeuing", says },
    progress: { queue: { state: "leaving", stop } },
  } as const;
  const begun = queue?.state === "leaving" ? request : (run.deps.checkAuditWritable() ?? (await record(run, entry)));
  const answer = isRefusal(begun)
    ? ({ kind: "refused", refusal: begun } as const)
    : await run.repository.dequeue(number);
  if (answer.kind === "done") return waits(says);
  const why = answer.kind === "refused" ? answer.refusal.message : answer.message;
  return waits(`${stop} The pull request may still be in the merge queue, so take it out on the Git host. ${why}`);
}

/** For an open pull request that is not queued. Returns null if it is to be treated as one that never was. */
export async function noteOutside(
  watch: QueueWatch,
  run: CommitRun,
  request: Request,
  pull: PullRequest,
): Promise<Unmerged | null> {
  const { queue } = commitProgress(request);
  if (queue === undefined || queue.state === "out") return null;
  // After a lost answer, a removal that the bot did not ask for shows that the call had arrived.
  const isThrownOut = queue.state === "in" || (queue.stop === undefined && pull.queue === "removed");
  const now = run.deps.clock.now();
  watch.outSince ??= now;
  if ((isThrownOut || queue.state === "leaving") && now < watch.outSince + showMergeWithinMs)
    return waits(`It has left the merge queue. ${queue.state === "leaving" ? queue.stop : ""}`.trim());
  const says = `Pull request #${pull.number} is out of the merge queue.`;
  const progress: CommitProgress = { sentAt: null, queue: { ...queue, state: "out" } };
  const reason = oneLine(pull.statusText, 300);
  // This is not stored first, because after a crash the bot would then queue it again.
  if (isThrownOut)
    return failed(
      `The Git host or somebody on it took pull request #${pull.number} out of the merge queue${reason && `: ${reason}`}.`,
    );
  const recorded = await record(run, {
    progress,
    ...(queue.state === "leaving" && { event: { code: "pull-request.dequeued", says } }),
  });
  return isRefusal(recorded) ? waits(says) : null;
}

/** Returns the progress for a merge by the queue that the bot would not have made itself. */
export async function findLateStop(
  { execution }: QueueWatch,
  run: CommitRun,
  request: Request,
): Promise<CommitProgress> {
  const { queue } = commitProgress(request);
  if (queue === undefined || queue.state === "out") return {};
  const refusal = queue.state === "leaving" ? null : await recheckAllowed(execution, run, request);
  const isStop = refusal !== null && (!isWorthWaiting(refusal) || ["halted", "frozen"].includes(refusal.code));
  const stop = queue.state === "leaving" ? queue.stop : isStop ? refusal.message : undefined;
  return stop === undefined ? {} : { queue: { state: "late", stop } };
}

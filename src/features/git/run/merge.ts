// Merges the bot's pull request under the branch's lock, after approvals, policy, freezes, halts and the digest are checked again.

import type { PullRequest } from "../../../core/ports/git.ts";
import { isOver } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { refreshIdentities } from "../../../dispatch/decide/refresh-identities.ts";
import { checkSamePolicy } from "../../../dispatch/decide/same-policy.ts";
import { contextAsRequester } from "../../../dispatch/execute/context.ts";
import { checkStillAllowed } from "../../../dispatch/execute/recover.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { lockKeys } from "../../../dispatch/plan/lock-keys.ts";
import { approvedHead } from "./approved.ts";
import { describeMerge } from "./merged.ts";
import { isRequestLost, record } from "./record.ts";
import { type CommitRun, type CommitSubject, commitProgress, shortId, storedRequest } from "./run.ts";
import { type HostCall, mayStillTakeEffect, sendToHost } from "./send.ts";

export type MergeAnswer =
  | { readonly kind: "done" }
  /** The host did not merge it, or did not say so. */
  | { readonly kind: "not-merged"; readonly message: string }
  /** The bot's own checks refused. */
  | { readonly kind: "denied"; readonly refusal: Refusal };

/** The caller frees the lock. */
export async function merge(execution: ExecutionContext, run: CommitRun, pull: PullRequest): Promise<MergeAnswer> {
  const call = (await lockBranch(run)) ?? (await prepareMerge(execution, run, pull));
  if (isRefusal(call)) return { kind: "denied", refusal: call };
  const answer = await sendToHost(run, call);
  if (answer.kind === "refused") return { kind: "not-merged", message: answer.refusal.message };
  if (answer.kind !== "done") return { kind: "not-merged", message: answer.message };
  const { entry, message } = describeMerge(run, await storedRequest(run), { ...pull, mergedAs: answer.value });
  return isRefusal(await record(run, { ...entry, says: "" })) ? { kind: "not-merged", message } : { kind: "done" };
}

async function prepareMerge(
  earlierContext: ExecutionContext,
  run: CommitRun,
  pull: PullRequest,
): Promise<HostCall<string> | Refusal> {
  const { deps, repository, change } = run;
  const request = await storedRequest(run);
  refreshIdentities(deps, request);
  const execution = await contextAsRequester(earlierContext, request);
  if (isRefusal(execution)) return execution;
  const approved = await approvedHead(execution, run, request);
  if (isRefusal(approved)) return approved;
  const { requester } = execution;
  const afterChange = isRefusal(requester)
    ? null
    : await execution.checks.noteBefore(request, approved.plan, requester);
  const { since } = deps.policyFile.inForce();
  const refusal = (await checkStillAllowed(deps, request)) ?? (await checkBranches(run, pull, approved.head));
  if (refusal !== null) return refusal;
  return {
    message: `Merge pull request #${pull.number} at ${pull.head} into ${change.branch}, on ${shortId(approved.head)}.`,
    entry: {
      progress: { parent: approved.head },
      // The pods may have been replaced since the pull request was opened.
      ...(afterChange !== null && request.plan.changes.length === 1 && { afterChange }),
      also: (tx) => checkSamePolicy(since, tx),
    },
    send: (deadlineMs) => repository.merge(pull.number, pull.head, deadlineMs),
  };
}

/** A host's merge call checks only the pull request's head. So everything else is read last, after the slow checks. */
async function checkBranches(
  { repository, change }: CommitRun,
  pull: PullRequest,
  planned: string,
): Promise<Refusal | null> {
  const added = await repository.commitsBetween(planned, pull.head);
  if (isRefusal(added)) return added;
  if (added.commits.length !== 1)
    return refuse(
      "plan-drifted",
      `The pull request adds other commits than the bot's to ${change.branch}.`,
      "Request the change again.",
    );
  const [latest, head] = await Promise.all([repository.pullRequest(pull.number), repository.head(change.branch)]);
  if (isRefusal(latest)) return latest;
  if (isRefusal(head)) return head;
  const isSame =
    head?.commit === planned && latest.state === "open" && latest.base === pull.base && latest.blockedBy === null;
  return isSame ? null : refuse("busy", "The branch or the pull request changed just now.", "The bot checks it again.");
}

/** Takes the same locks as a commit, so that the bot writes nothing to the branch between the checks and the merge. */
async function lockBranch(run: CommitRun): Promise<Refusal | null> {
  const locked = await record(run, {
    async also(tx, { id, plan }) {
      const other = await tx.locks.take(lockKeys(plan), id);
      return other === null
        ? null
        : refuse("busy", "Another request is changing the same branch or workload.", "The bot waits for it.");
    },
  });
  if (!isRefusal(locked)) return null;
  return isRequestLost(locked) ? { ...locked, code: "busy" } : locked;
}

/** Keeps the lock and returns false while a merge may still land. After the request ends, its clean-up job owns the lock. */
export function unlockBranch(run: CommitSubject): Promise<boolean> {
  return run.deps.store.transact(async (tx) => {
    const request = await tx.requests.get(run.id);
    const ownsLock =
      request !== null && (run.holder === null || (!isOver(request) && request.execution?.fence === run.holder.fence));
    if (!ownsLock || mayStillTakeEffect(run, commitProgress(request))) return false;
    await tx.locks.free(run.id);
    return true;
  });
}

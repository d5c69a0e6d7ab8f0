// Brings a pull request that is behind up to date, and accepts its new head only if that is the approved change on a newer base.

import type { CommitList, PullRequest } from "../../../core/ports/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { approvedFiles } from "./approved.ts";
import { makesOnlyTheChange } from "./find-commit.ts";
import { commitText } from "./naming.ts";
import { failed, refused, type Unmerged, waits } from "./poll-result.ts";
import { recheck } from "./recheck.ts";
import { isRequestLost, record } from "./record.ts";
import { branchName, type CommitRun, commitProgress, isWorthWaiting, shortId } from "./run.ts";
import { sendToHost, settleMs } from "./send.ts";

/** Each update starts the checks again. A branch that moves faster than they run needs a merge queue. */
const maxUpdates = 5;
const updating = waits("The pull request is behind its base branch, and the bot brings it up to date.");

export async function updateBranch(
  execution: ExecutionContext,
  run: CommitRun,
  request: Request,
  pull: PullRequest,
): Promise<Unmerged> {
  const { repository, change, deps } = run;
  const { updates = { count: 0, sentAt: null, earlier: [] } } = commitProgress(request);
  if (updates.sentAt !== null && deps.clock.now() < updates.sentAt + settleMs) return updating;
  const isBehind = await lacksBase(run, pull);
  if (isRefusal(isBehind)) return waits(isBehind.message);
  // A host works out in the background whether a pull request is behind.
  if (!isBehind) return waits(`Waiting for the checks: ${oneLine(pull.statusText, 300)}`);
  if (updates.count >= maxUpdates)
    return failed(
      `Pull request #${pull.number} is still behind ${change.branch} after ${maxUpdates} updates. Request the change again when the branch is quieter, or ask its owner for a merge queue.`,
    );
  const checked = await recheck(execution, run, pull);
  if (isRefusal(checked)) return refused(checked);
  const files = await approvedFiles(run, checked.head);
  if (isRefusal(files)) return refused(files);
  const { number, head } = pull;
  const message = `${(await commitText(run, request)).title}\n\nBring the branch up to date with ${shortId(checked.head)}.\n`;
  const update = { number, head, branch: branchName(request), onto: checked.head, message, files };
  const answer = await sendToHost(run, {
    message: `Bring pull request #${number} at ${head} up to date with ${change.branch}, on ${shortId(checked.head)}.`,
    entry: checked.entry,
    // An earlier update without an answer may be the reason why this one is refused.
    pending: (sentAt) => ({ updates: { ...updates, count: updates.count + 1, sentAt: sentAt ?? updates.sentAt } }),
    send: (deadlineMs) => repository.updateBranch(update, deadlineMs),
  });
  if (answer.kind !== "refused") return updating;
  const { refusal } = answer;
  if (isWorthWaiting(refusal) || isRequestLost(refusal))
    return { kind: "tried", message: `The update waits: ${refusal.message}` };
  return failed(
    `Pull request #${number} is behind ${change.branch}, and can't be brought up to date. ${refusal.message}`,
  );
}

async function lacksBase({ repository, change }: CommitRun, pull: PullRequest): Promise<boolean | Refusal> {
  const base = await repository.head(change.branch);
  const lacking = base === null || isRefusal(base) ? base : await repository.commitsBetween(pull.head, base.commit);
  return isRefusal(lacking) ? lacking : lacking !== null && lacking.commits.length > 0;
}

/** For a head that differs from the stored one. Returns null if it is not the result of the bot's update. */
export async function acceptUpdate(run: CommitRun, request: Request, pull: PullRequest): Promise<Unmerged | null> {
  const { commit, updates } = commitProgress(request);
  if (commit === undefined || typeof updates?.sentAt !== "number") return null;
  const earlier = [...updates.earlier, commit.id];
  const isApproved = await isApprovedOnNewBase(run, pull.head, earlier);
  if (isRefusal(isApproved)) return isWorthWaiting(isApproved) ? waits(isApproved.message) : null;
  if (!isApproved) return null;
  const says = `Pull request #${pull.number} is up to date, at ${shortId(pull.head)}.`;
  await record(run, {
    event: { code: "pull-request.updated", says },
    progress: {
      commit: { id: pull.head, url: run.repository.commitUrl(pull.head) },
      updates: { count: updates.count, sentAt: null, seenAt: run.deps.clock.now(), earlier },
    },
  });
  return waits(says);
}

/** The head's last parent is the new base, after a merge into the branch as after a rebase. */
async function isApprovedOnNewBase(
  run: CommitRun,
  head: string,
  earlier: readonly string[],
): Promise<boolean | Refusal> {
  const { repository, change } = run;
  const base = await repository.head(change.branch);
  if (base === null || isRefusal(base)) return base ?? false;
  const added = await repository.commitsBetween(base.commit, head);
  if (isRefusal(added)) return added;
  const newBase = added.commits.find(({ id }) => id === head)?.parents.at(-1);
  const isOnlyOwn = ({ isComplete, commits }: CommitList) =>
    isComplete && commits.every(({ id }) => id === head || earlier.includes(id));
  if (newBase === undefined || earlier.includes(newBase) || !isOnlyOwn(added)) return false;
  // If another parent had newer commits of the base branch, a merge of this head would revert them.
  const sinceBase = await repository.commitsBetween(newBase, head);
  if (isRefusal(sinceBase)) return sinceBase;
  return isOnlyOwn(sinceBase) && makesOnlyTheChange(run, newBase, head);
}

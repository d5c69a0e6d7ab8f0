// Records that a pull request was merged, and so has become a change.

import type { PullRequest } from "../../../core/ports/git.ts";
import type { CommitProgress } from "../../../core/records/commit-progress.ts";
import type { Request } from "../../../core/records/request.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Entry } from "./record.ts";
import { type CommitRun, commitProgress, mayBeQueued, shortId } from "./run.ts";

export type MergedPullRequest = PullRequest & { readonly mergedAs: string };

interface MergeRecord {
  readonly message: string;
  /** The bot's own commit went into the approved branch. */
  readonly isAsApproved: boolean;
  readonly entry: Entry;
}

/** `late` has the stop that a merge queue came before. */
export function describeMerge(
  run: CommitRun,
  request: Request,
  pull: MergedPullRequest,
  late: CommitProgress = {},
): MergeRecord {
  const progress = commitProgress(request);
  const { commit, sentAt, pullRequest } = progress;
  const { number, base, head, mergedAs: id } = pull;
  const isInBranch = base === run.change.branch;
  const isAsApproved = isInBranch && head === commit?.id;
  const sender = typeof sentAt === "number" ? "The bot" : "Somebody else";
  const who = !isAsApproved ? "Somebody else" : mayBeQueued(progress) ? "The merge queue" : sender;
  const caveat = head === commit?.id ? "" : ", with commits that nobody approved here";
  const message = `${who} merged pull request #${number} into ${visible(base)} as ${shortId(id)}${caveat}.`;
  const tooLate = late.queue === undefined ? "" : ` The bot was too late to take it out: ${late.queue.stop}`;
  const event = { code: "pull-request.merged", says: `${message}${tooLate}` } as const;
  if (!isInBranch) return { message, isAsApproved, entry: { event, progress: { sentAt: null } } };
  // After downtime, the sync's timeout does not start again.
  const at = Math.min(run.deps.clock.now(), pullRequest?.mergeBy ?? Infinity);
  const landed = { id, url: run.repository.commitUrl(id), at, isExact: false };
  const step = isAsApproved ? "written" : "changed";
  return { message, isAsApproved, entry: { event, step, progress: { ...late, sentAt: null, landed } } };
}

export const isMerged = (pull: PullRequest): pull is MergedPullRequest =>
  pull.state === "merged" && pull.mergedAs !== null;

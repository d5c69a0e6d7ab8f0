// The lifecycle of a commit. As a pull request, it changes nothing until it is merged.

import type { Json } from "../../core/json/json.ts";
import { type CommitChange, findCommit } from "../../core/records/git.ts";
import { changedObjects } from "../../core/records/plan.ts";
import { awaitsMerge, isUnmerged, type Request } from "../../core/records/request.ts";
import type { Cancellation, ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { mayHaveRun, unconfirmedOrUnknown } from "./restored-ends.ts";

export const commitKind: ChangeKind<CommitChange> = {
  alsoLocks: (change) => changedObjects([change]),
  buttons: () => null,
  cancelLabel,
  onCancel,
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: (request, why) => (isUnmerged(request) ? mayHaveRun(why) : unconfirmedOrUnknown(request, why)),
  maySendAgain: () => false,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: awaitsMerge,
  goalIfUnwatched: (request) => (isUnmerged(request) ? "unchanged" : "unconfirmed"),
  isRepeatable: () => false,
  comparedContent,
  isReachedBy: () => false,
  drift: lineDrift,
  driftCauses: (_before, after) => findCommit(after.changes)?.drift ?? [],
};

function cancelLabel(request: Request): string | null {
  if (isUnmerged(request)) return "Cancel";
  // The objects that were changed beside the pull request stay as they are.
  return awaitsMerge(request) ? "Close the pull request" : null;
}

function onCancel(request: Request): Cancellation {
  // A merge that was already sent may still succeed.
  const isMergeSent = typeof request.execution?.commit?.sentAt === "number";
  if (isUnmerged(request) && !isMergeSent) return { does: "withdraw" };
  return awaitsMerge(request) && request.plan.end !== undefined
    ? { does: "close-pull-request" }
    : { does: "end-watch" };
}

function comparedContent({ identity, repository, branch, files }: CommitChange): Json {
  return [identity, repository, branch, files.map(({ path, after }) => [path, after])];
}

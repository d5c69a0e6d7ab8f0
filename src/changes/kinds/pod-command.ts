// The lifecycle of a command in a pod.

import { mapAt } from "../../core/json/json.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { findPodCommand, jobIsBeingDeleted, mayStillRun } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { briefValue } from "../format.ts";
import type { Cancellation, ChangeKind, RestoredEnd } from "./kind.ts";
import { mayHaveRun } from "./restored-ends.ts";

export const podCommandKind: ChangeKind<EffectChange> = {
  alsoLocks: () => [],
  buttons: () => null,
  cancelLabel: (request) => (runsInJob(request) ? "Stop the Job" : null),
  onCancel,
  canBeSuperseded: false,
  mayReopenAfterRestore: false,
  endAfterRestore,
  maySendAgain: () => false,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unknown",
  isRepeatable: () => true,
  // Only its requester gets the output, so another person's request is no substitute.
  comparedContent: () => null,
  isReachedBy: () => false,
  drift,
  driftCauses: () => [],
};

const runsInJob = ({ plan }: Request): boolean => findPodCommand(plan.changes)?.mode === "job";

/** Kubernetes has no call that ends a command in a pod. A Job is deleted once its request has ended. */
function onCancel(request: Request): Cancellation {
  if (request.state !== "verifying") return { does: "end-watch" };

  const stopsJob = runsInJob(request);
  return { does: "leave-running", message: stopsJob ? jobIsBeingDeleted : mayStillRun, stopsJob };
}

function endAfterRestore({ execution }: Request, why: string): RestoredEnd {
  if (execution === null) return mayHaveRun(why);
  return { state: "unknown", message: `It is no longer watched, because ${why}. ${mayStillRun}` };
}

function drift(was: EffectChange, is: EffectChange): readonly string[] {
  const differences = fieldDifferences({ ...was.input, ...mapAt(was.before) }, { ...is.input, ...mapAt(is.before) });
  return differences.map(({ path, before, after }) => {
    const cause = path === "revision" || path === "template" ? "comes after a rollout, with" : "has";
    return `${cause} another ${path}: ${briefValue(before)} → ${briefValue(after)}`;
  });
}

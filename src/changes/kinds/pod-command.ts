// The lifecycle of a command in a pod.

import type { EffectChange } from "../../core/records/plan.ts";
import { findPodCommand, jobIsBeingDeleted, mayStillRun } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import type { Cancellation, ChangeKind, RestoredEnd } from "./kind.ts";
import { mayHaveRun } from "./restored-ends.ts";

export const podCommandKind: ChangeKind<EffectChange> = {
  buttons: () => null,
  cancelLabel: (request) => (runsInJob(request) ? "Stop the Job" : null),
  onCancel,
  canBeSuperseded: false,
  mayReopenAfterRestore: false,
  endAfterRestore,
  isRepeatable: () => true,
  // Only its requester gets the output, so another person's request is no substitute.
  comparedContent: () => null,
  isReachedBy: () => false,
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

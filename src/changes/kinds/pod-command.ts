// The lifecycle of a command in a pod.

import { findPodCommand, jobIsBeingDeleted, mayStillRun } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import type { Cancellation, ChangeKind } from "./kind.ts";

export const podCommandKind: ChangeKind = {
  buttons: () => null,
  cancelLabel: (request) => (runsInJob(request) ? "Stop the Job" : null),
  onCancel,
  canBeSuperseded: false,
};

const runsInJob = ({ plan }: Request): boolean => findPodCommand(plan.changes)?.mode === "job";

/** Kubernetes has no call that ends a command in a pod. A Job is deleted once its request has ended. */
function onCancel(request: Request): Cancellation {
  if (request.state !== "verifying") return { does: "end-watch" };

  const stopsJob = runsInJob(request);
  return { does: "leave-running", message: stopsJob ? jobIsBeingDeleted : mayStillRun, stopsJob };
}

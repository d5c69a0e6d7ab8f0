// The lifecycle of a command in a pod.

import { findPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import type { ChangeKind } from "./kind.ts";

export const podCommandKind: ChangeKind = {
  buttons: () => null,
  cancelLabel: (request) => (runsInJob(request) ? "Stop the Job" : null),
};

const runsInJob = ({ plan }: Request): boolean => findPodCommand(plan.changes)?.mode === "job";

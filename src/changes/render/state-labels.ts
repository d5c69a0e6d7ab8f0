// The words for each state of a request.

import type { Request } from "../../core/records/request.ts";

export const stateLabels = {
  planned: "is being posted",
  pending: "waits to be approved",
  approved: "is approved and starts now",
  executing: "is running",
  verifying: "is written and being checked",
  done: "is done and verified",
  failed: "failed",
  unconfirmed: "was written, but its result is not confirmed",
  unknown: "was interrupted: a person must look",
  superseded: "was superseded",
  denied: "was denied",
  expired: "expired",
  cancelled: "was cancelled",
} as const satisfies Record<Request["state"], string>;

/** A command in a pod, or SQL, has a result and nothing to verify. */
export const commandStateLabels: Partial<Record<Request["state"], string>> = {
  verifying: "is running",
  done: "is done",
  unknown: "has an unknown outcome",
};

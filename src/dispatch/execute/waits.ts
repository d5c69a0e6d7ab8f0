// Shows on a card why an approved request is queued: another change on its target, or too many on the cluster.
import type { JobWaitReason } from "../../core/ports/jobs.ts";
import type { Job } from "../../core/ports/store.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

/** Returns the text for the card. */
function formatQueueReason(reason: JobWaitReason): string {
  if (reason.kind === "cluster") return `waiting: ${reason.underWay} other changes are running on ${reason.cluster}`;
  const { request } = reason.before;
  return reason.isUnderWay
    ? `waiting for ${request}, which is changing the same target`
    : `waiting for ${request}, which comes first on the same target`;
}

/** Updates the card. The transition refuses if the request is over or already says so, which is fine. */
export async function reportQueued(deps: Deps, job: Job, reason: JobWaitReason): Promise<void> {
  await transition(deps, job.request, { kind: "waits", message: formatQueueReason(reason) });
  deps.nudge();
}

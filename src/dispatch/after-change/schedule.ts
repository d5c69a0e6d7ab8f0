// Stores the job that ends the check after a change, in the transaction that ends its request.

import type { RequestId } from "../../core/ids.ts";
import type { Job, Tx } from "../../core/ports/store.ts";
import type { AfterChange } from "../../core/records/after-change.ts";
import type { Request } from "../../core/records/request.ts";

export const checkJob = (id: RequestId, dueAt: number): Job => ({
  id: `after-change:${id}`,
  kind: "after-change",
  request: id,
  dueAt,
});

/** No job is needed before the request ends: the replica that verifies it also checks it, even after a recovery. */
export async function scheduleCheck(tx: Tx, request: Request, now: number): Promise<void> {
  const { afterChange, execution, state } = request;
  const end = checkWindowEnd(request);
  if (end === null || afterChange === undefined || afterChange.closedAt !== undefined) return;
  if (!execution?.steps.some((step) => step.state === "written" || step.state === "found-done")) return;
  const canWait =
    state === "done" && afterChange.workloads.every(({ spec, replicas }) => (spec ?? replicas) !== undefined);
  await tx.jobs.put(checkJob(request.id, canWait ? end : now));
}

interface CheckedRequest {
  readonly afterChange?: AfterChange;
  readonly endedAt: number | null;
}

/** null while the request runs or its check is paused, and where nothing is checked. */
export function checkWindowEnd({ afterChange, endedAt }: CheckedRequest): number | null {
  if (afterChange === undefined || endedAt === null || afterChange.pausedSince !== undefined) return null;
  return endedAt + afterChange.windowMs + (afterChange.pausedMs ?? 0);
}

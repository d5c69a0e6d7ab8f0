// Finds the Argo CD sync that a plan starts, and queues a job to stop it if its request ends unfinished.
import type { RequestId } from "../../core/ids.ts";
import { textAt } from "../../core/json/json.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Plan } from "../../core/records/plan.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import { argoSync } from "../../kubernetes/judges/gitops.ts";

export interface StartedSync {
  readonly object: ObjectRef;
  /** It stands in the operation, and tells it from all others. */
  readonly token: string;
}

/** From the goal, since the call of a sensitive plan is erased at its end. */
export function syncOf({ goals }: Pick<Plan, "goals">): StartedSync | null {
  for (const goal of goals)
    if (goal.kind === "status" && goal.judge === argoSync.name)
      return { object: goal.object, token: textAt(goal.expected, "token") };
  return null;
}

/** The sync of its plan, or else the last one that the bot started for its commit. */
export function startedSyncOf({ id, plan, execution }: Request): StartedSync | null {
  const last = execution?.commit?.syncs?.at(-1);
  return syncOf(plan) ?? (last === undefined ? null : { object: last.app, token: id });
}

export const stopPrefix = "stop-";

/** The cluster sees this in place of the request's id. */
export const stopClaim = (id: RequestId): string => `${stopPrefix}${id}`;

/** In the transaction of each step of a request, so that no crash comes between the end and the job. */
export async function stopSyncLater(tx: Tx, request: Request, now: number): Promise<void> {
  const { id, state, execution } = request;
  if (!isOver(request) || state === "done" || !execution?.steps.length || startedSyncOf(request) === null) return;
  await tx.jobs.put({ id: `stop-sync:${id}`, kind: "stop-sync", request: id, dueAt: now });
}

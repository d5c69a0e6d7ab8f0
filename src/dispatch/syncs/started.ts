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
  /** The token that is stored in Argo CD's operation, and identifies it. */
  readonly token: string;
}

/** Read from the goal, because a call's body is erased when its request ends. */
export function plannedSync({ goals }: Pick<Plan, "goals">): StartedSync | null {
  for (const goal of goals)
    if (goal.kind === "status" && goal.judge === argoSync.name)
      return { object: goal.object, token: textAt(goal.expected, "token") };
  return null;
}

/** Returns the sync of the request's plan, or else the last sync that the bot started for its commit. */
export function findStartedSync({ id, plan, execution }: Request): StartedSync | null {
  const last = execution?.commit?.syncs?.at(-1);
  return plannedSync(plan) ?? (last === undefined ? null : { object: last.app, token: id });
}

export const stopPrefix = "stop-";

/** The cluster sees this in place of the request's id. */
export const stopClaim = (id: RequestId): string => `${stopPrefix}${id}`;

/** Runs in the transaction of each request transition, so that a crash can't separate the request's end from the job. */
export async function stopSyncLater(tx: Tx, request: Request, now: number): Promise<void> {
  const { id, state, execution } = request;
  if (!isOver(request) || state === "done" || !execution?.steps.length || findStartedSync(request) === null) return;
  await tx.jobs.put({ id: `stop-sync:${id}`, kind: "stop-sync", request: id, dueAt: now });
}

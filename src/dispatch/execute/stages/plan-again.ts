// The second stage of an execution: plans the request again, as its requester is now.

import type { Person } from "../../../core/person.ts";
import { type Plan, withTypedAs } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { ExecutionContext, ExecutionDeps } from "../../handling.ts";
import { reasonToAwaitAlarm } from "../../pager/break-glass.ts";
import { ReadsOnce } from "../../plan/reads-once.ts";
import { endIfAlreadyDone } from "../already-done.ts";
import { freshContextAsRequester, planAgain } from "../context.ts";
import { isStillPlanned, type JustPlanned } from "../just-planned.ts";
import { isOutage } from "../transient.ts";
import { movedOn, type NotStarted } from "./not-started.ts";

export interface Planned {
  readonly kind: "planned";
  readonly execution: ExecutionContext;
  readonly requester: Person;
  /** As it was approved. */
  readonly request: Request;
  /** What the command would do now. */
  readonly plan: Plan;
  /** What was read for that plan. */
  readonly reads: ReadsOnce;
}

export async function planUnderLock(
  executor: ExecutionDeps,
  request: Request,
  justPlanned: JustPlanned | undefined,
): Promise<Planned | NotStarted> {
  const untold = await reasonToAwaitAlarm(executor.deps, request);
  if (untold !== null) return { kind: "waits", message: untold };

  const execution = await freshContextAsRequester(executor, request);
  if (isRefusal(execution)) return execution;
  const { requester } = execution;
  if (isRefusal(requester)) return requester;

  const reads = new ReadsOnce();
  const isCurrent = await isStillPlanned(execution, request, justPlanned);
  const fresh = isCurrent ? request.plan : await planAgain(execution, request, reads);
  if (isRefusal(fresh) && isOutage(fresh)) return fresh;
  // What differs may only be what could not be read, and that must cost no second vote.
  if (reads.unanswered !== null && !isAsApproved(fresh, request.plan)) return reads.unanswered;

  const ended = await endIfAlreadyDone(execution, request, fresh);
  if (ended !== null) return isRefusal(ended) ? ended : movedOn;
  if (isRefusal(fresh)) return fresh;
  return { kind: "planned", execution, requester, request, plan: withTypedAs(request.plan, fresh), reads };
}

function isAsApproved(fresh: Plan | Refusal, approved: Plan): boolean {
  if (isRefusal(fresh) || fresh.digest !== approved.digest) return false;
  const known = new Set(approved.risks.map(({ kind }) => kind));
  return fresh.risks.every(({ kind }) => known.has(kind));
}

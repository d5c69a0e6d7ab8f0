// The second stage of a recovery: takes the request over under the next fence, to go on as its requester.

import type { Holder } from "../../../approvals/lifecycle/events.ts";
import { unreadableRequestRefusal } from "../../../approvals/lifecycle/unreadable.ts";
import { kindOfPlan } from "../../../changes/kinds/index.ts";
import { isHeld, isInDoubt } from "../../../core/records/applied-progress.ts";
import { releaseIn } from "../../../core/records/helm.ts";
import { objectChanges } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { clusterConfig } from "../../cluster-config.ts";
import type { ExecutionContext, ExecutionDeps } from "../../handling.ts";
import { contextAsRequester, type JobOutcome, leaseMs } from "../context.ts";
import { formatStopped } from "../record-result.ts";
import type { Claimed } from "../stages/claim.ts";
import { transition } from "../transition.ts";

export async function takeOver(executor: ExecutionDeps, request: Request): Promise<Claimed | JobOutcome> {
  const { deps } = executor;
  const execution = await recoveryContext(executor, request);
  if (isRefusal(execution) && execution.code === "identity-unknown") {
    for (const feature of deps.features) await feature.onUnwatched?.(deps, request, execution);
    return { kind: "later", at: deps.clock.now() + leaseMs };
  }

  const taken = await transition(deps, request.id, { kind: "recovered", runner: deps.runner, leaseMs });
  // Somebody claimed the request again after it was read. This job is its recovery job, so it must stay.
  if (isRefusal(taken) || taken.execution === null) return { kind: "later", at: deps.clock.now() + leaseMs };
  deps.log.info("interrupted execution is looked up", { request: request.id, state: taken.state });

  const holder: Holder = { runner: deps.runner, fence: taken.execution.fence };
  if (!isRefusal(execution)) return { kind: "claimed", execution, request: taken, holder };

  await transition(deps, request.id, { kind: "ended", ...holder, ...uncheckedEnd(taken, execution) });
  return { kind: "done" };
}

/** Acts as the requester. If they are gone and no cluster of the plan impersonates, the bot checks as itself. */
async function recoveryContext(executor: ExecutionDeps, request: Request): Promise<ExecutionContext | Refusal> {
  if (request.isUnreadable === true) return unreadableRequestRefusal(request);
  const { deps } = executor;
  const execution = await contextAsRequester(executor, request);
  if (!isRefusal(execution) || execution.code === "identity-unknown") return execution;
  const objects = objectChanges(request.plan.changes);
  const impersonates = objects.some(({ object }) => clusterConfig(deps, object.cluster)?.impersonation !== undefined);
  return impersonates || releaseIn(request.plan.changes) !== undefined || request.under !== undefined
    ? execution
    : { ...executor, requester: execution, clusters: deps.clusters };
}

/** Nobody may check in place of a requester who is gone. The outcome stays unknown, and a person must look. */
function uncheckedEnd(
  request: Request,
  refusal: Refusal,
): { outcome: "failed" | "unknown" | "unconfirmed"; message: string } {
  const why = `It was interrupted, and can't be checked as the requester: ${refusal.message}`;
  const goal = kindOfPlan(request.plan).goalIfUnwatched(request);
  if (goal === "unchanged") return { outcome: "failed", message: `The bot merges nothing. ${why}` };
  if (request.state === "verifying" && goal === "unconfirmed")
    return { outcome: "unconfirmed", message: `Not confirmed. ${why}` };

  const steps = request.execution?.steps ?? [];
  if (steps.every(({ state }) => state === "not-started"))
    return { outcome: "failed", message: `Nothing was sent. ${why}` };
  if (isHeld(request) && !steps.some(isInDoubt)) return { outcome: "failed", message: formatStopped(request, refusal) };
  return {
    outcome: "unknown",
    message: `Outcome unknown. ${why} Check the objects before you request it again.`,
  };
}

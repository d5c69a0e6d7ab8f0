// Waits between two writes of a release until the earlier ones have succeeded: a hook's Job, or all rollouts before a deletion.

import type { Tx } from "../../core/ports/store.ts";
import { memberKey } from "../../core/records/applied-release.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ApplyOutcome, ExecutionContext } from "../handling.ts";
import { lockKeys } from "../plan/lock-keys.ts";
import { freshContextAsRequester, watchLeaseMs } from "./context.ts";
import { heldBy } from "./hold.ts";
import { checkMayResume } from "./still-allowed.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";
import { followGoals, shutdownReason, type VerifyContext } from "./verify.ts";

type Awaited =
  | { readonly kind: "ready"; readonly execution: ExecutionContext; readonly request: Request }
  | Extract<ApplyOutcome, { readonly kind: "stopped" | "held" | "left" | "lost" }>;

const lockRetryMs = 1_000;

const stopped = (message: string): Awaited => ({ kind: "stopped", outcome: "failed", message });

const interrupted = ({ reason }: AbortSignal): Awaited =>
  reason === shutdownReason ? { kind: "left" } : { kind: "lost", message: "it was ended while it waited" };

/** It holds no lock meanwhile, so that a rollback need not wait for a rollout that will never finish. */
export async function awaitResults(
  execution: ExecutionContext,
  context: VerifyContext,
  index: number,
): Promise<Awaited> {
  const { deps } = execution;
  const { request, holder, signal } = context;
  const plan = earlierPart(request.plan, index);

  const message = "waiting for what is written, before it sends the rest";
  const free = { also: (tx: Tx) => tx.locks.free(request.id).then(() => null) };
  const waiting = await transition(
    deps,
    request.id,
    { kind: "heartbeat", ...holder, leaseMs: watchLeaseMs, message },
    free,
  );
  if (isRefusal(waiting)) return { kind: "lost", message: waiting.message };

  const followed = await followGoals(execution, { ...context, request: { ...waiting, plan } });
  if (followed === null) return interrupted(signal);
  if (followed.outcome !== "done") return stopped(followed.message);

  const locked = await lockAgain(execution, context);
  return "id" in locked ? checkMayGoOn(execution, locked) : locked;
}

/** After a hook, only its own goal counts. The restarts for changed configuration must come after it. */
function earlierPart(plan: Plan, index: number): Plan {
  const changes = objectChanges(plan.changes);
  const awaitsAll = changes[index]?.awaitsAll === true;
  const earlier = changes.slice(awaitsAll ? 0 : index - 1, index);
  const keys = new Set(earlier.map(({ object }) => memberKey(object)));

  const goals = plan.goals.filter((goal) => {
    if (goal.kind === "config") return awaitsAll;
    return goal.kind !== "gone" && "object" in goal && keys.has(memberKey(goal.object));
  });

  const services = (plan.services ?? []).filter(({ by }) => keys.has(memberKey(by.object)));
  return { ...plan, goals, services, changes: earlier };
}

async function lockAgain(
  { deps }: ExecutionContext,
  { request, holder, signal }: VerifyContext,
): Promise<Request | Awaited> {
  for (; !signal.aborted; await deps.clock.wait(lockRetryMs, signal)) {
    let isLocked = false;
    const also = async (tx: Tx) => {
      isLocked = (await tx.locks.take(lockKeys(request.plan), request.id)) === null;
      return null;
    };
    const held = await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs: watchLeaseMs }, { also });
    if (isRefusal(held)) return { kind: "lost", message: held.message };
    if (isLocked) return held;
  }
  return interrupted(signal);
}

async function checkMayGoOn(execution: ExecutionContext, request: Request): Promise<Awaited> {
  const { applied } = request.plan;
  const newest = applied && (await execution.deps.store.appliedReleases.requests(applied)).at(-1);
  if (newest !== request.id) return stopped("A later request has changed the same release, so this one stopped.");

  const acting = await freshContextAsRequester(execution, request);
  if (isRefusal(acting)) return holdOrStop(acting);

  const refusal = await checkMayResume(acting, request);
  return refusal === null ? { kind: "ready", execution: acting, request } : holdOrStop(refusal);
}

const holdOrStop = (refusal: Refusal): Awaited =>
  isOutage(refusal) ? heldBy(refusal) : stopped(`Stopped: ${refusal.message}`);

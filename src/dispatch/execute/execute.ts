// Executes an approved request: locks, replans, decides again, claims, writes each change once, then verifies.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import { newNonce, type RequestId } from "../../core/ids.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Tx } from "../../core/ports/store.ts";
import { changedObjects, markedAsInDrill, type Plan, withTypedAs } from "../../core/records/plan.ts";
import { findPodCommand, isPodCommand } from "../../core/records/pod-command.ts";
import { activeBreakGlassUse, isUnmerged, type Request } from "../../core/records/request.ts";
import { runsDuringHalt } from "../../core/records/runs-during-halt.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { signInAgainHint } from "../../core/sign-in-again.ts";
import { requestEvent } from "../audit-events.ts";
import { decideAgain } from "../decide/decide-again.ts";
import { refuseDenied } from "../decide/denied.ts";
import { incidentGuard } from "../decide/incident-guard.ts";
import { executorFor } from "../decide/last-known.ts";
import { recheckBreakGlass } from "../decide/recheck-break-glass.ts";
import { checkSamePolicy } from "../decide/same-policy.ts";
import type { Deps } from "../deps.ts";
import { goesThroughFreezes } from "../emergencies/read-freezes.ts";
import type { ExecutionContext, ExecutionDeps } from "../handling.ts";
import { checkStart } from "../hooks.ts";
import { versionMismatch } from "../known-version.ts";
import { reasonToAwaitAlarm } from "../pager/break-glass.ts";
import { planChanges, planDrift } from "../plan/drift.ts";
import { lockKeys } from "../plan/lock-keys.ts";
import { affectedUpdate } from "../plan/newly-deleted.ts";
import { ReadsOnce } from "../plan/reads-once.ts";
import { recordAudit } from "../record-audit.ts";
import { currentHaltText } from "../request/on-hold.ts";
import { plannedSync } from "../syncs/started.ts";
import { storeTemporaryChange } from "../temporary/record.ts";
import { endIfAlreadyDone } from "./already-done.ts";
import { applyChanges } from "./apply-changes.ts";
import { freshContextAsRequester, type JobOutcome, leaseMs, planAgain } from "./context.ts";
import { finishExecution } from "./finish-execution.ts";
import { isStillPlanned, type JustPlanned, takeJustPlanned } from "./just-planned.ts";
import { checkNotStopped } from "./may-write.ts";
import type { MustLeave } from "./shutdown.ts";
import { transition } from "./transition.ts";
import { supersedeWatchers } from "./verify.ts";

/** How long a request that can't start now waits before it is tried again. */
const retryDelayMs = 3_000;

export async function execute(usual: ExecutionDeps, id: RequestId, mustLeave: MustLeave): Promise<JobOutcome> {
  const justPlanned = takeJustPlanned(usual.deps, id);
  const locked = await usual.deps.store.transact((tx) => lockTargets(usual.deps, tx, id));
  if (!("request" in locked)) return locked;
  const { request, waits } = locked;
  const executor = executorFor(usual, request);
  const { deps } = executor;
  if (waits !== null) return retryLater(deps, request, waits);
  const untold = await reasonToAwaitAlarm(deps, request);
  if (untold !== null) {
    await freeUnlessClaimed(deps, id);
    return retryLater(deps, request, untold);
  }
  const execution = await freshContextAsRequester(executor, request);
  if (isRefusal(execution)) return giveUp(deps, request, execution);
  const claimed = await replanAndClaim(execution, request, justPlanned);
  if (isRefusal(claimed)) return giveUp(deps, request, claimed);
  if (claimed === "replanned") {
    await freeUnlessClaimed(deps, id);
    return { kind: "done" };
  }
  if (claimed.state !== "executing" || claimed.execution === null) {
    await freeUnlessClaimed(deps, id);
    return { kind: "done" };
  }
  await stopEarlierWatches(executor, claimed);
  const holder: Holder = { runner: deps.runner, fence: claimed.execution.fence };
  const carried = await applyChanges(execution, claimed, {
    holder,
    mustLeave,
    isJustClaimed: true,
    maySend: (now) => checkNotStopped(deps, now),
  });
  await finishExecution(execution, claimed, { holder, carried });
  return { kind: "done" };
}

/** Locks only an approved request, because an ended one would never free its locks. It holds them if `waits` is null. */
async function lockTargets(
  deps: Deps,
  tx: Tx,
  id: RequestId,
): Promise<JobOutcome | { readonly request: Request; readonly waits: string | null }> {
  const request = await tx.requests.get(id);
  if (request?.state !== "approved") return { kind: "done" };
  const { notBefore } = request.plan;
  if (notBefore !== undefined && deps.clock.now() < notBefore) return { kind: "later", at: notBefore };
  const waits = await reasonToWait(deps, tx, request);
  const held = waits === null ? await tx.locks.take(lockKeys(request.plan), id) : null;
  return { request, waits: held === null ? waits : `waiting for ${held}, which is changing the same target` };
}

async function reasonToWait(deps: Deps, tx: Tx, request: Request): Promise<string | null> {
  if (request.isUnreadable === true) return unreadableRequestRefusal(request).message;
  const unknown = versionMismatch(deps, request);
  if (unknown !== null) return unknown;
  const locked = deps.checkChangesAllowed();
  if (locked !== null) return locked.message;
  return runsDuringHalt(request) ? null : currentHaltText({ store: tx }, request.requester);
}

/** Shows on the card what the request waits for, such as a lock's holder, a halt or a freeze. */
async function retryLater(deps: Deps, request: Request, message: string): Promise<JobOutcome> {
  const now = deps.clock.now();
  if (request.startBy !== null && now >= request.startBy) {
    await transition(deps, request.id, { kind: "tick" });
    return { kind: "done" };
  }
  await transition(deps, request.id, { kind: "waits", message });
  return { kind: "later", at: now + retryDelayMs };
}

/** Verbs that stop a release end the watching of an earlier result on the same object. */
export async function stopEarlierWatches(executor: ExecutionDeps, request: Request): Promise<void> {
  // Until the pull request of an undo is merged, its change is still watched: the harm may end.
  if (request.undoes !== undefined)
    return supersedeWatchers(executor, request, isUnmerged(request) ? [] : [request.undoes.request]);
  const undone = request.plan.applied?.undoes;
  if (undone !== undefined) return supersedeWatchers(executor, request, [undone]);
  const { verb } = request.plan.typedAs ?? request.invocation;
  if (executor.deps.verbs.get(verb)?.stops !== true) return;
  for (const key of changedObjects(request.plan.changes).map(fullName)) {
    // A release that waits between two writes is still executing.
    const states = ["verifying", "executing"] as const;
    const watched = await executor.deps.store.requests.list({ states, object: key, limit: 20 });
    await supersedeWatchers(
      executor,
      request,
      watched.filter((item) => item.id !== request.id).map((item) => item.id),
    );
  }
}

/**
 * Replans and decides again under the lock. Only an unchanged digest is claimed; another plan is put up for approval
 * again.
 */
async function replanAndClaim(
  execution: ExecutionContext,
  request: Request,
  justPlanned: JustPlanned | undefined,
): Promise<Request | "replanned" | Refusal> {
  const { deps, requester } = execution;
  if (isRefusal(requester)) return requester;
  const reads = new ReadsOnce();
  const fresh = (await isStillPlanned(execution, request, justPlanned))
    ? request.plan
    : await planAgain(execution, request, reads);
  const ended = await endIfAlreadyDone(execution, request, fresh);
  if (ended !== null) return ended;
  if (isRefusal(fresh)) return fresh;
  const plan = withTypedAs(request.plan, fresh);
  const { since } = deps.policyFile.inForce();
  const guard = await incidentGuard(deps, request);
  const decision = await decideAgain(deps, request, plan, { throughFreezes: goesThroughFreezes(deps, request) });
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny" && decision.code === "gate-closed") return refuseDenied(decision, { verb: plan.verb });
  const blocker = await checkStart(deps, request);
  if (blocker !== null) return blocker;
  if (plan.digest !== request.plan.digest) {
    if (decision.kind === "deny") return refuseDenied(decision, { verb: plan.verb });
    const replanned = await transition(deps, request.id, {
      kind: "replanned",
      plan: request.plan.isInDrill === true ? markedAsInDrill(plan) : plan,
      requirement: decision.kind === "approvals" ? decision.requirement : null,
      rules: decision.rules,
      policyDigest: decision.policy,
      nonce: newNonce(deps.random),
      changed: planChanges(request.plan, plan),
    });
    return isRefusal(replanned) ? replanned : "replanned";
  }
  const breakGlass = activeBreakGlassUse(request) === null ? undefined : await recheckBreakGlass(deps, request, plan);
  if (breakGlass?.code === "identity-unknown") return breakGlass;
  const afterChange = await execution.checks.noteBefore(request, plan, requester, reads);
  return transition(
    deps,
    request.id,
    {
      kind: "claim",
      runner: deps.runner,
      leaseMs,
      digest: plan.digest,
      decision,
      drift: planDrift(request.plan, plan),
      ...(breakGlass === undefined ? {} : { breakGlass }),
      ...(afterChange && { afterChange }),
      ...(plan.applied && { applied: plan.applied }),
      ...(dependsOnMoreThanDigest(plan) && { changes: plan.changes }),
      ...((plan.affects ?? plan.services) && { affected: affectedUpdate(plan) }),
      ...(plannedSync(plan) === null && findPodCommand(plan.changes)?.mode !== "job" ? {} : { as: requester }),
      ...(plan.undoIfWorse === undefined ? {} : { left: plan.undoIfWorse.left }),
    },
    {
      byUserId: request.requester.userId,
      also: async (tx, next) =>
        (await checkSamePolicy(since, tx)) ??
        (await guard(tx)) ??
        (next.state === "executing" ? storeTemporaryChange(deps, tx, next, requester) : null),
    },
  );
}

/** The same digest may stand for another pod, or for an object whose deletion has begun since. */
function dependsOnMoreThanDigest({ changes, risks }: Plan): boolean {
  const isDirect = changes.every(({ kind }) => kind === "object");
  return changes.some(isPodCommand) || (isDirect && risks.some(({ kind }) => kind === "finalizer-removal"));
}

const transientCodes: ReadonlySet<string> = new Set([
  "cluster-unreachable",
  "identity-unknown",
  "groups-too-old",
  "frozen",
  "freezes-unknown",
  "halted",
  "busy",
  "gate-closed",
]);

export const isTransient = ({ code }: Refusal): boolean => transientCodes.has(code);

/** A transient problem is retried until the approval expires. Any other ends the request, with nothing written. */
async function giveUp(deps: Deps, request: Request, refusal: Refusal): Promise<JobOutcome> {
  await freeUnlessClaimed(deps, request.id);
  if (refusal.code === "groups-too-old") return retryLater(deps, request, `${refusal.message} ${signInAgainHint}`);
  if (isTransient(refusal)) return retryLater(deps, request, refusal.message);
  if (refusal.code === "expired") {
    await transition(deps, request.id, { kind: "tick" });
    return { kind: "done" };
  }
  // The clock went back between two readings. Nothing may start before its time.
  if (refusal.code === "too-early")
    return { kind: "later", at: request.plan.notBefore ?? deps.clock.now() + retryDelayMs };
  if (refusal.code === "execution-started" || refusal.code === "request-over") return { kind: "done" };
  await deps.store.transact((tx) =>
    recordAudit(
      deps,
      tx,
      requestEvent("execution.refused", request, {
        actor: null,
        outcome: "refused",
        details: { refusal: refusal.code, says: refusal.message },
      }),
    ),
  );
  await transition(deps, request.id, {
    kind: "abandoned",
    message: `Nothing was changed: ${refusal.message} ${refusal.hint}`,
  });
  return { kind: "done" };
}

/** Keeps the locks of an executing request: of two concurrent runners, one has claimed it and needs them. */
export async function freeUnlessClaimed(deps: Pick<Deps, "store">, id: RequestId): Promise<void> {
  await deps.store.transact(async (tx) => {
    if ((await tx.requests.get(id))?.state !== "executing") await tx.locks.free(id);
  });
}

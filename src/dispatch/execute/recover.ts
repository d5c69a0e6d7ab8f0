// Recovers an interrupted execution: checks what was already done, repeats nothing blindly, and finishes it.
// On SQLite a restart takes over at once, because the file lock proves that the old process is gone.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import { requireEach } from "../../approvals/policy/strictest.ts";
import { solveQuorum } from "../../approvals/quorum/counting-votes.ts";
import type { RequestId } from "../../core/ids.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import { activeBreakGlassUse, isUnmerged, type Request } from "../../core/records/request.ts";
import { runsDuringHalt } from "../../core/records/runs-during-halt.ts";
import { findSql } from "../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { clusterConfig } from "../cluster-config.ts";
import { decideAgain } from "../decide/decide-again.ts";
import { refuseDenied } from "../decide/denied.ts";
import { executorFor } from "../decide/last-known.ts";
import { recheckBreakGlass } from "../decide/recheck-break-glass.ts";
import { refreshIdentities } from "../decide/refresh-identities.ts";
import { lookUpVoters } from "../decide/voters.ts";
import type { Deps } from "../deps.ts";
import { goesThroughFreezes } from "../emergencies/read-freezes.ts";
import type { ExecutionContext, ExecutionDeps } from "../handling.ts";
import { checkStart, findVerb } from "../hooks.ts";
import { versionMismatch } from "../known-version.ts";
import { boundToDeleted, newlyDeleted } from "../plan/newly-deleted.ts";
import { haltFor } from "../request/on-hold.ts";
import { formatRequestAgainHint } from "../resolve/command-text.ts";
import { applyChanges } from "./apply-changes.ts";
import { contextAsRequester, type JobOutcome, leaseMs } from "./context.ts";
import { finishExecution, stopEarlierWatches } from "./execute.ts";
import { checkMayWrite } from "./may-write.ts";
import type { MustLeave } from "./shutdown.ts";
import { transition } from "./transition.ts";
import { startVerification } from "./verify.ts";

const haltRetryMs = 3_000;
/** Meanwhile a replica of the version that planned the request can take it. */
const versionRetryMs = 3_000;

/** Takes over a request whose lease has expired, under the next fence. A request that is still held continues by itself. */
export async function recover(usual: ExecutionDeps, id: RequestId, mustLeave: MustLeave): Promise<JobOutcome> {
  const request = await usual.deps.store.requests.get(id);
  if (
    request === null ||
    request.execution === null ||
    (request.state !== "executing" && request.state !== "verifying")
  )
    return { kind: "done" };
  const executor = executorFor(usual, request);
  const { deps } = executor;
  if (deps.clock.now() < request.execution.leaseUntil) return { kind: "later", at: request.execution.leaseUntil };
  if (versionMismatch(deps, request) !== null) return { kind: "later", at: deps.clock.now() + versionRetryMs };
  // Recovery bumps resource versions in the cluster, so it waits during a halt too.
  const isHalted = request.state === "executing" && (await haltFor(deps.store, request.requester)) !== null;
  // SQL that was begun is only asked about, and people who halt need that answer.
  const onlyAsks = findSql(request.plan.changes) !== null && request.execution.steps.length > 0;
  if (isHalted && !onlyAsks && !runsDuringHalt(request)) return { kind: "later", at: deps.clock.now() + haltRetryMs };
  const acting = await recoveryContext(executor, request);
  if (isRefusal(acting) && acting.code === "identity-unknown") {
    for (const feature of deps.features) await feature.onUnwatched?.(deps, request, acting);
    return { kind: "later", at: deps.clock.now() + leaseMs };
  }
  const taken = await transition(deps, id, { kind: "recovered", runner: deps.runner, leaseMs });
  // Somebody claimed the request again after it was read. This job is its recovery job, so it must stay.
  if (isRefusal(taken) || taken.execution === null) return { kind: "later", at: deps.clock.now() + leaseMs };
  const holder: Holder = { runner: deps.runner, fence: taken.execution.fence };
  deps.log.info("interrupted execution is looked up", { request: id, state: taken.state });
  if (isRefusal(acting)) {
    await transition(deps, id, { kind: "ended", ...holder, ...uncheckedEnd(taken, acting) });
    return { kind: "done" };
  }
  if (taken.state === "verifying") {
    startVerification(acting, taken, holder);
    return { kind: "done" };
  }
  refreshIdentities(deps, taken);
  const { undoes } = taken;
  if (undoes !== undefined) await stopEarlierWatches(executor, taken);
  const carried = await applyChanges(acting, taken, {
    holder,
    mustLeave,
    maySend: async (now) => {
      const plan = await withPresentEffects(acting, now);
      if (isRefusal(plan)) return plan;
      const refusal = await checkStillAllowed(deps, { ...now, plan });
      return refusal ?? (undoes ? acting.undoChecks.checkFits(acting, undoes) : null);
    },
  });
  await finishExecution(acting, taken, { holder, carried });
  return { kind: "done" };
}

/** While the bot was down, a namespace may have got objects that nobody agreed to delete. */
async function withPresentEffects(execution: ExecutionContext, request: Request): Promise<Plan | Refusal> {
  const { deps, requester } = execution;
  const action = findVerb(deps, request.invocation.verb);
  if (request.plan.affects === undefined || action === undefined) return request.plan;
  if (isRefusal(requester)) return requester;
  const plan = boundToDeleted(request.plan, await execution.portsFor(requester, action).withAffected(request.plan));
  if (isRefusal(plan)) return plan;
  // A part of the plan may have run, so its harms can't be compared.
  if (newlyDeleted(request.plan, plan).length === 0) return { ...request.plan, affects: plan.affects ?? {} };
  const message = "It would also delete objects that were not there when it was approved.";
  return refuse("plan-drifted", message, formatRequestAgainHint(deps.verbs, request));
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
  if (isUnmerged(request)) return { outcome: "failed", message: `The bot merges nothing. ${why}` };
  if (request.state === "verifying" && !request.plan.changes.some(isPodCommand))
    return { outcome: "unconfirmed", message: `Not confirmed. ${why}` };
  if ((request.execution?.steps.length ?? 0) === 0) return { outcome: "failed", message: `Nothing was sent. ${why}` };
  return {
    outcome: "unknown",
    message: `Outcome unknown. ${why} Check the objects before you request it again.`,
  };
}

/**
 * A change that was not sent before the interruption starts only if it could be claimed now: in time, allowed, not
 * frozen, and with approvals that still count. A merge or a sync has a deadline of its own, in place of `startBy`.
 */
export async function checkStillAllowed(deps: Deps, request: Request): Promise<Refusal | null> {
  const options = { throughFreezes: goesThroughFreezes(deps, request) };
  const blocker = (await checkMayWrite(deps, request, options)) ?? (await checkStart(deps, request));
  if (blocker !== null) return blocker;
  if (request.state === "executing" && request.startBy !== null && deps.clock.now() >= request.startBy) {
    return refuse(
      "expired",
      "The approval expired while the bot was down.",
      formatRequestAgainHint(deps.verbs, request),
    );
  }
  const decision = await decideAgain(deps, request, request.plan, options);
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return refuseDenied(decision, { verb: request.invocation.verb });
  const fresh = decision.kind === "approvals" ? decision.requirement : null;
  const { requirement } = request;
  const needed = requirement === null || fresh === null ? (requirement ?? fresh) : requireEach(requirement, fresh);
  const { eligibilities, unknown } = await lookUpVoters(deps.people, request);
  if (unknown !== null) return unknown;
  if (solveQuorum({ ...request, requirement: needed }, eligibilities).met) return null;
  if (activeBreakGlassUse(request) !== null) return recheckBreakGlass(deps, request, request.plan);
  return refuse("not-eligible", "The approvals no longer count.", formatRequestAgainHint(deps.verbs, request));
}

// Recovers an interrupted execution: checks what was already done, repeats nothing blindly, and finishes it.
// On SQLite a restart takes over at once, because the file lock proves that the old process is gone.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import type { RequestId } from "../../core/ids.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import { isUnmerged, type Request } from "../../core/records/request.ts";
import { runsDuringHalt } from "../../core/records/runs-during-halt.ts";
import { findSql } from "../../core/records/sql.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { clusterConfig } from "../cluster-config.ts";
import { executorFor } from "../decide/last-known.ts";
import { refreshIdentities } from "../decide/refresh-identities.ts";
import type { ExecutionContext, ExecutionDeps } from "../handling.ts";
import { versionMismatch } from "../known-version.ts";
import { haltFor } from "../request/on-hold.ts";
import { applyChanges } from "./apply-changes.ts";
import { contextAsRequester, type JobOutcome, leaseMs } from "./context.ts";
import { stopEarlierWatches } from "./execute.ts";
import { finishExecution } from "./finish-execution.ts";
import type { MustLeave } from "./shutdown.ts";
import { checkMayResume } from "./still-allowed.ts";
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
    maySend: async (now) =>
      (await checkMayResume(acting, now)) ?? (undoes ? acting.undoChecks.checkFits(acting, undoes) : null),
  });
  await finishExecution(acting, taken, { holder, carried });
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
  if (isUnmerged(request)) return { outcome: "failed", message: `The bot merges nothing. ${why}` };
  if (request.state === "verifying" && !request.plan.changes.some(isPodCommand))
    return { outcome: "unconfirmed", message: `Not confirmed. ${why}` };
  if ((request.execution?.steps.length ?? 0) === 0) return { outcome: "failed", message: `Nothing was sent. ${why}` };
  return {
    outcome: "unknown",
    message: `Outcome unknown. ${why} Check the objects before you request it again.`,
  };
}

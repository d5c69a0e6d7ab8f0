// The execution of an approved request, as a list of stages: lock, plan again, decide, claim, write, verify.
// The stages before the first write are files of `stages/`. After a crash, it goes on in `recover.ts`.

import type { RequestId } from "../../core/ids.ts";
import { fullName } from "../../core/kube/kube.ts";
import { changedObjects } from "../../core/records/plan.ts";
import { isUnmerged, type Request } from "../../core/records/request.ts";
import { executorFor } from "../decide/last-known.ts";
import type { Deps } from "../deps.ts";
import type { ExecutionDeps } from "../handling.ts";
import { applyChanges } from "./apply-changes.ts";
import type { JobOutcome } from "./context.ts";
import { finishExecution } from "./finish-execution.ts";
import { type JustPlanned, takeJustPlanned } from "./just-planned.ts";
import { checkNotStopped } from "./may-write.ts";
import type { MustLeave } from "./shutdown.ts";
import { type Claimed, claimRequest } from "./stages/claim.ts";
import { decideUnderLock } from "./stages/decide.ts";
import { lockTargets } from "./stages/lock.ts";
import { endOrRetry, type NotStarted } from "./stages/not-started.ts";
import { planUnderLock } from "./stages/plan-again.ts";
import { supersedeWatchers } from "./verify.ts";

export async function execute(usual: ExecutionDeps, id: RequestId, mustLeave: MustLeave): Promise<JobOutcome> {
  const justPlanned = takeJustPlanned(usual.deps, id);
  const locked = await lockTargets(usual.deps, id);
  if (locked.kind === "done" || locked.kind === "later") return locked;

  const { request } = locked;
  const executor = executorFor(usual, request);
  const { deps } = executor;
  if (locked.kind === "waits") return endOrRetry(deps, request, locked);

  const claimed = await planDecideAndClaim(executor, request, justPlanned);
  if (claimed.kind !== "claimed") {
    await freeUnlessClaimed(deps, id);
    return endOrRetry(deps, request, claimed);
  }

  const { execution, holder } = claimed;
  await stopEarlierWatches(executor, claimed.request);
  const carried = await applyChanges(execution, claimed.request, {
    holder,
    mustLeave,
    isJustClaimed: true,
    maySend: (now) => checkNotStopped(deps, now),
  });

  await finishExecution(execution, claimed.request, { holder, carried });
  return { kind: "done" };
}

/** Only an unchanged digest is claimed. Another plan is put up for approval again. */
async function planDecideAndClaim(
  executor: ExecutionDeps,
  request: Request,
  justPlanned: JustPlanned | undefined,
): Promise<Claimed | NotStarted> {
  const planned = await planUnderLock(executor, request, justPlanned);
  if (planned.kind !== "planned") return planned;

  const decided = await decideUnderLock(planned);
  if (decided.kind !== "decided") return decided;

  return claimRequest(planned, decided);
}

/** Keeps the locks of an executing request: of two concurrent runners, one has claimed it and needs them. */
export async function freeUnlessClaimed(deps: Pick<Deps, "store">, id: RequestId): Promise<void> {
  await deps.store.transact(async (tx) => {
    if ((await tx.requests.get(id))?.state !== "executing") await tx.locks.free(id);
  });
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

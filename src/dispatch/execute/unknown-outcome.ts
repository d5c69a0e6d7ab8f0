// Finds out whether a call with an unknown outcome took effect, and makes sure that it can't land late.
// The mark is written as the requester, because the bot would otherwise need write access everywhere.

import { kindOfChange } from "../../changes/kinds/index.ts";
import { textAt } from "../../core/kube/fields.ts";
import { isEviction, type KubeObject, pathOf, requestAnnotation } from "../../core/kube/kube.ts";
import type { WriteOptions, WriteOutcome } from "../../core/ports/cluster-writes.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { runsDuringHalt } from "../../core/records/runs-during-halt.ts";
import { isRefusal } from "../../core/refusal.ts";
import { foundStamps } from "../../kubernetes/write-stamps.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { ChangeStep, EarlyOutcome, ExecutionContext } from "../handling.ts";
import { writeDeadlineMs } from "./context.ts";
import { finishChange } from "./finish-change.ts";
import { type Held, heldBy, heldByThrottling } from "./hold.ts";
import { unknownOutcome } from "./in-doubt.ts";
import { type LookUp, readOnce, readWithRetries, renewLease } from "./look-up.ts";
import { checkNotHalted } from "./may-write.ts";
import { createdUid, lostOrHalted, recordChangeStep, type StepFacts, tooSlow } from "./step.ts";
import { isOutage } from "./transient.ts";
import { formatChangedPaths, mayBeOverwritten, pathsChangedSince, showsDone } from "./write-change.ts";

type ResolvedOutcome =
  | { readonly kind: "stepped"; readonly request: Request }
  /** It did not land, and may be sent again. Unless it `mayArrive`, it can't land any more. */
  | { readonly kind: "not-done"; readonly mayArrive?: boolean }
  | Held
  | EarlyOutcome;

/** A call in flight lives no longer than its deadline at the sender, and as long again in the server. */
const settleMs = 2 * writeDeadlineMs;
const fenceAttempts = 3;

export const interruptedStep: StepFacts = {
  state: "unknown",
  says: "Interrupted. Checking what was done, and making sure that no late call changes anything.",
};

export async function resolveUnknownOutcome(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
): Promise<ResolvedOutcome> {
  const { change } = task;
  const cluster = execution.clusters.get(change.object.cluster);
  if (cluster === null) return unknownOutcome(change, request, "its cluster is no longer configured");

  const marked = await recordChangeStep(execution, request, task, interruptedStep);
  if (isRefusal(marked) && marked.code !== "already-so") return lostOrHalted(marked);

  for (let attempt = 1; attempt <= fenceAttempts; attempt += 1) {
    const tried = await lookAndFence(execution, request, { ...task, cluster });
    if (tried.kind === "unfenced") break;
    if (tried.kind !== "conflict") return tried;
  }
  return waitOut(execution, request, { ...task, cluster });
}

type FenceOutcome = ResolvedOutcome | { readonly kind: "unfenced" } | { readonly kind: "conflict" };

async function lookAndFence(execution: ExecutionContext, request: Request, task: LookUp): Promise<FenceOutcome> {
  const { deps } = execution;
  const { change, cluster } = task;
  const found = await readWithRetries(deps, request, task);
  if (found.kind !== "found") return found;

  const { fresh } = found;
  if (showsDone(change, fresh, request.id)) return confirmDone(execution, request, { ...task, live: fresh });
  if (mayBeOverwritten(change, fresh))
    return unknownOutcome(change, request, "its status has changed since, so the call was not sent again");
  // A later version of the pod would not stop a late eviction: it names the uid alone.
  if (change.operation === "create" || fresh === null || isEviction(change.call)) return { kind: "unfenced" };

  // The request may have been cancelled or halted during the read.
  const stop = await renewLease(deps, request, task);
  if (stop !== null) return stop;
  const checkBeforeSend = async () => (runsDuringHalt(request) ? null : checkNotHalted(deps.store, request.requester));
  const halted = await checkBeforeSend();
  if (halted !== null) return heldBy(halted);

  // Guarded by the version just read. If this write lands, no call guarded by an earlier version can.
  return judgeFence(await fenceObject(cluster, { change, fresh, request }, { checkBeforeSend }));
}

/** A fence changes nothing that matters, so one that has met a fault is simply written again. */
function judgeFence(fenced: WriteOutcome): FenceOutcome {
  switch (fenced.kind) {
    case "written":
      return { kind: "not-done" };
    case "stale":
      return { kind: "conflict" };
    case "turned-away":
      return heldByThrottling(fenced);
    case "unknown":
      return { kind: "held", message: fenced.says };
    case "refused":
      return isOutage(fenced.refusal) ? heldBy(fenced.refusal) : { kind: "unfenced" };
    case "not-sent":
      return fenced.why === "late" ? { kind: "held", message: tooSlow } : heldBy(fenced.why);
  }
}

/** Waits until a write that can't be fenced must have ended, under a lease that lasts as long. */
async function waitOut(execution: ExecutionContext, request: Request, task: LookUp): Promise<ResolvedOutcome> {
  const { deps } = execution;
  const { change } = task;
  const stop = await renewLease(deps, request, task, settleMs);
  if (stop !== null) return stop;
  // Calls that were under way together are waited for once.
  const waitedMs = Math.max(0, deps.clock.now() - (task.sentBefore ?? Infinity));
  if (waitedMs < settleMs) await deps.clock.wait(settleMs - waitedMs);

  const found = await readOnce(deps, request, task);
  if (found.kind !== "found") return found;
  const after = found.fresh;
  if (showsDone(change, after, request.id)) return confirmDone(execution, request, { ...task, live: after });

  const isNameTaken = change.operation === "create" && after !== null;
  if (isNameTaken || !kindOfChange(change).maySendAgain(change, request, deps.clock.now()))
    return unknownOutcome(change, request, "the call may still arrive late");
  return { kind: "not-done", mayArrive: true };
}

/** The call landed. Nobody read its answer, so the object is compared with the approved change here. */
async function confirmDone(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange> & { readonly live: KubeObject | null },
): Promise<ResolvedOutcome> {
  const { change, live } = task;
  const allowed = clusterConfig(execution.deps, change.object.cluster)?.unstablePaths ?? [];
  const paths = pathsChangedSince(change, live, allowed);
  if (paths.length > 0) {
    const message = formatChangedPaths(change, paths);
    const changed = await recordChangeStep(execution, request, task, { state: "changed", says: message });
    return isRefusal(changed) ? lostOrHalted(changed) : { kind: "stopped", outcome: "failed", message };
  }
  // Somebody else may have created the same object, and no undo may delete theirs.
  const isOwn = textAt(live, "metadata", "annotations", requestAnnotation) === request.id;
  const step = await recordChangeStep(execution, request, task, {
    state: "found-done",
    says: "Already done when checked.",
    stamps: foundStamps(live ?? {}, request.id),
    ...(isOwn && createdUid(request, task, textAt(live, "metadata", "uid"))),
  });
  if (isRefusal(step)) return lostOrHalted(step);
  await finishChange(execution, request, task);
  return { kind: "stepped", request: step };
}

/** Bumps the resourceVersion by a new request annotation. It names the current version, as a repeated value bumps nothing. */
export async function fenceObject(
  cluster: Cluster,
  {
    change,
    fresh,
    request,
  }: { change: Pick<PreviewedChange, "object">; fresh: KubeObject; request: Pick<Request, "id"> },
  options: Pick<WriteOptions, "checkBeforeSend"> = {},
): Promise<WriteOutcome> {
  return cluster.write(
    {
      method: "PATCH",
      path: pathOf(change.object),
      query: { fieldManager: "countersign" },
      contentType: "application/merge-patch+json",
      body: { metadata: {} },
      guard: "body-metadata",
    },
    {
      ...options,
      fresh,
      requestId: `fence-${request.id}-${textAt(fresh, "metadata", "resourceVersion")}`,
      deadlineMs: writeDeadlineMs,
    },
  );
}

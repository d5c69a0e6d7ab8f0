// Finds out whether a call with an unknown outcome took effect, and makes sure that it can't land late.
// The mark is written as the requester, because the bot would otherwise need write access everywhere.

import { kindOfChange } from "../../changes/kinds/index.ts";
import { textAt } from "../../core/kube/fields.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { fullName, isEviction, pathOf, requestAnnotation } from "../../core/kube/kube.ts";
import type { WriteOutcome } from "../../core/ports/cluster-writes.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { foundStamps } from "../../kubernetes/write-stamps.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { ApplyOutcome, ChangeStep, EarlyOutcome, ExecutionContext } from "../handling.ts";
import { leaseMs, writeDeadlineMs } from "./context.ts";
import { finishChange } from "./finish-change.ts";
import { throttleRetriesFor, type WaitContext } from "./retry-throttled.ts";
import { createdUid, lostOrHalted, recordChangeStep } from "./step.ts";
import { transition } from "./transition.ts";
import {
  formatChangedPaths,
  mayBeOverwritten,
  patchesStatus,
  pathsChangedSince,
  readFresh,
  showsDone,
} from "./write-change.ts";

export type ResolvedOutcome =
  | { readonly kind: "stepped"; readonly request: Request }
  /** It did not land and cannot any more: it may be sent again. */
  | { readonly kind: "not-done" }
  /** The process is stopping, and the next one finds it out. */
  | { readonly kind: "left" }
  | EarlyOutcome;

/** A call in flight lives no longer than its deadline at the sender, and as long again in the server. */
const settleMs = 2 * writeDeadlineMs;
const fenceAttempts = 3;
/** A connection that lost an answer is often down for some seconds. Only after these tries must a person check. */
const readAttempts = 5;
const readAgainMs = 2_000;

export async function resolveUnknownOutcome(
  execution: ExecutionContext,
  request: Request,
  task: WaitContext,
): Promise<ResolvedOutcome> {
  const { change } = task;
  const cluster = execution.clusters.get(change.object.cluster);
  if (cluster === null) return unknownOutcome(change, request, "its cluster is no longer configured");
  const marked = await recordChangeStep(execution, request, task, {
    state: "unknown",
    says: "Interrupted. Checking what was done, and making sure that no late call changes anything.",
  });
  if (isRefusal(marked) && marked.code !== "already-so") return lostOrHalted(marked);

  const retries = throttleRetriesFor(change);
  for (let conflicts = 0; conflicts < fenceAttempts; ) {
    const tried = await lookAndFence(execution, request, { ...task, cluster, retries });
    if (tried.kind === "unfenced") break;
    if (tried.kind === "conflict") conflicts += 1;
    else if (tried.kind !== "again") return tried;
  }
  return waitOut(execution, request, { ...task, cluster });
}

type FenceOutcome =
  | ResolvedOutcome
  | { readonly kind: "unfenced" }
  | { readonly kind: "conflict" }
  | { readonly kind: "again" };

async function lookAndFence(
  execution: ExecutionContext,
  request: Request,
  task: WaitContext & { readonly cluster: Cluster; readonly retries: ReturnType<typeof throttleRetriesFor> },
): Promise<FenceOutcome> {
  const { change, cluster, retries } = task;
  const found = await readWithRetries(execution, request, task);
  if (found.kind !== "found") return found;

  const { fresh } = found;
  if (showsDone(change, fresh, request.id)) return confirmDone(execution, request, { ...task, live: fresh });
  if (mayBeOverwritten(change, fresh))
    return unknownOutcome(change, request, "its status has changed since, so the call was not sent again");
  // A later version of the pod would not stop a late eviction: it names the uid alone.
  if (change.operation === "create" || fresh === null || isEviction(change.call)) return { kind: "unfenced" };

  // Guarded by the version just read. If this write lands, no call guarded by an earlier version can.
  const fenced = await fenceObject(cluster, { change, fresh, request });
  if (fenced.kind === "written") return { kind: "not-done" };
  if (fenced.kind === "stale") return { kind: "conflict" };
  if (fenced.kind !== "turned-away" || fenced.byOwnWebhook !== true) return { kind: "unfenced" };

  const waited = await retries.wait(execution, request, task, fenced);
  return waited.kind === "none" ? { kind: "unfenced" } : waited;
}

type ReadResult = { readonly kind: "found"; readonly fresh: KubeObject | null } | EarlyOutcome;

async function readWithRetries(
  execution: ExecutionContext,
  request: Request,
  { change, cluster, holder }: ChangeStep<PreviewedChange> & { readonly cluster: Cluster },
): Promise<ReadResult> {
  const { deps } = execution;
  for (let attempt = 1; ; attempt += 1) {
    const fresh = await readFresh(cluster, change);
    if (!isRefusal(fresh)) return { kind: "found", fresh };
    const canRetry = fresh.code === "cluster-unreachable" && attempt < readAttempts;
    if (!canRetry) return unknownOutcome(change, request, fresh.message);
    const alive = await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs: readAgainMs + leaseMs });
    if (isRefusal(alive)) return lostOrHalted(alive);
    await deps.clock.wait(readAgainMs);
  }
}

/** Waits until a write that can't be fenced must have ended, under a lease that lasts as long. */
async function waitOut(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange> & { readonly cluster: Cluster },
): Promise<ResolvedOutcome> {
  const { deps } = execution;
  const { change, cluster, holder } = task;
  const alive = await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs: settleMs + leaseMs });
  if (isRefusal(alive)) return lostOrHalted(alive);
  await deps.clock.wait(settleMs);
  const after = await readFresh(cluster, change);
  if (isRefusal(after)) return unknownOutcome(change, request, after.message);
  if (showsDone(change, after, request.id)) return confirmDone(execution, request, { ...task, live: after });

  const isNameTaken = change.operation === "create" && after !== null;
  if (!isNameTaken && kindOfChange(change).maySendAgain(change, request, deps.clock.now())) return { kind: "not-done" };
  return unknownOutcome(change, request, "the call may still arrive late");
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
      fresh,
      requestId: `fence-${request.id}-${textAt(fresh, "metadata", "resourceVersion")}`,
      deadlineMs: writeDeadlineMs,
    },
  );
}

function unknownOutcome(
  change: PreviewedChange,
  { id }: Request,
  why: string,
): Extract<ApplyOutcome, { kind: "stopped" }> {
  if (change.isHidden === true) {
    const message =
      "Outcome unknown for a pod that the requester may not read. Check first what still runs on the node.";
    return { kind: "stopped", outcome: "unknown", message };
  }

  const proof = patchesStatus(change)
    ? ""
    : ` If its annotation ${requestAnnotation} is ${id}, the change was applied.`;
  return {
    kind: "stopped",
    outcome: "unknown",
    message: `Outcome unknown for ${fullName(change.object)}: ${why}. Check first: \`/ops describe ${fullName(change.object)}\`.${proof}`,
  };
}

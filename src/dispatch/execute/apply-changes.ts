// Applies the changes of a claimed request in order. It can resume, and skips what is already done.
// The intent is not stored with the claim, because a crash before any call would then leave a write to look up.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { fullName, isEviction } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { writtenAsApproved } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { ApplyOutcome, ChangeStep, EarlyOutcome, ExecutionContext, PlanStep, StepOutcome } from "../handling.ts";
import { offerChange } from "../hooks.ts";
import { applyEffectChange } from "./apply-effect.ts";
import { awaitChangeBefore } from "./await-change.ts";
import { leaseMs, type MaySend, planAgain, writeDeadlineMs } from "./context.ts";
import { finishChange, needsFinishing } from "./finish-change.ts";
import { checkNotStopped } from "./may-write.ts";
import { throttleRetriesFor } from "./retry-throttled.ts";
import { setSetting } from "./set-setting.ts";
import type { MustLeave } from "./shutdown.ts";
import { lostOrHalted, recordChangeStep } from "./step.ts";
import { transition } from "./transition.ts";
import { resolveUnknownOutcome } from "./unknown-outcome.ts";
import { eventsAfterLastWrite } from "./verify.ts";
import { formatChangedPaths, hasSameMeaning, type WriteResult, writeChange } from "./write-change.ts";

/** How often a write is tried when it conflicts. */
const maxAttempts = 5;

export async function applyChanges(
  execution: ExecutionContext,
  request: Request,
  input: {
    readonly holder: Holder;
    readonly maySend: MaySend;
    readonly mustLeave: MustLeave;
    readonly isJustClaimed?: true;
  },
): Promise<ApplyOutcome> {
  const { holder, maySend, mustLeave } = input;
  let current = request;
  for (const [index, change] of request.plan.changes.entries()) {
    const known = current.execution?.steps.find((step) => step.index === index);
    if (known?.state === "written" || known?.state === "found-done" || known?.state === "proposed") continue;
    // A step that failed before an interruption still fails after it.
    if (known?.state === "changed" || known?.state === "refused")
      return { kind: "stopped", outcome: "failed", message: known.says };
    if (mustLeave()) return { kind: "left" };
    const awaited =
      known === undefined ? await awaitChangeBefore(execution, current, { index, holder, mustLeave }) : null;
    if (awaited?.kind === "stopped")
      return { ...awaited, message: `${formatWrittenCount(current)} ${awaited.message}` };
    if (awaited !== null) return awaited;
    // The claim has just read halts and freezes, and `send` reads them again right before its call.
    const isChecked = input.isJustClaimed === true && index === 0 && change.kind === "object";
    // After the Job or the container that runs a command, its effect sends nothing and only waits for the result.
    const isStarted = index > 0 && isPodCommand(change);
    const refusal = known === undefined && !isChecked && !isStarted ? await maySend(current) : null;
    if (refusal !== null) return { kind: "stopped", outcome: "failed", message: formatStopped(current, refusal) };
    const step: PlanStep = { index, change, holder, known, maySend, mustLeave };
    const done = (await offerChange(execution, current, step)) ?? (await applyChange(execution, current, step));
    if (done.kind !== "stepped") return done;
    current = done.request;
  }
  return { kind: "all-written", request: current };
}

async function applyChange(execution: ExecutionContext, request: Request, task: PlanStep): Promise<StepOutcome> {
  const { change, ...rest } = task;
  switch (change.kind) {
    case "object":
      return applyObjectChange(withChangeRole(execution, change), request, { ...rest, change });
    case "setting":
      return setSetting(execution, request, { ...rest, change });
    case "effect":
      return applyEffectChange(execution, request, { ...rest, change });
    case "commit":
    case "procedure":
    case "release":
      return {
        kind: "stopped",
        outcome: "failed",
        message: `This bot has no feature that executes a “${change.kind}” change.`,
      };
  }
}

function withChangeRole(execution: ExecutionContext, { role }: PreviewedChange): ExecutionContext {
  const { deps, requester: person } = execution;
  if (role === undefined || isRefusal(person)) return execution;
  return { ...execution, clusters: deps.clusters.as({ kind: "person", person, role }) };
}

const formatStopped = (request: Request, refusal: Refusal): string =>
  `${formatWrittenCount(request)} Stopped: ${refusal.message}`;

/** Says how many changes were written, so that a person who froze or halted midway knows what they stopped. */
function formatWrittenCount(request: Request): string {
  const all = request.plan.changes.length;
  const done = (request.execution?.steps ?? []).filter(
    ({ state }) => state === "written" || state === "found-done",
  ).length;
  return done === 0 ? "Nothing was written." : `${done} of ${all} changes were written, ${all - done} were not.`;
}

async function applyObjectChange(
  execution: ExecutionContext,
  request: Request,
  task: PlanStep<PreviewedChange>,
): Promise<StepOutcome> {
  let { change } = task;
  let known = task.known;
  let latest = request;
  const retries = throttleRetriesFor(change);
  for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
    if (attempt > 1 && task.mustLeave()) return { kind: "left" };
    if (known !== undefined) {
      const resolved = await resolveUnknownOutcome(execution, latest, { ...task, change });
      if (resolved.kind !== "not-done") return resolved;
      const refusal = await task.maySend(latest);
      if (refusal !== null) return handleRefusal(execution, latest, task, `Not sent again: ${refusal.message}`);
    }
    const sent = await send(execution, latest, { ...task, change });
    if (sent.kind === "stopped" || sent.kind === "lost") return sent;
    latest = sent.request;
    const { result } = sent;
    if (result.kind === "turned-away") {
      const waited = await retries.wait(execution, latest, task, result);
      if (waited.kind === "left" || waited.kind === "lost") return waited;
      if (waited.kind === "none") return handleRefusal(execution, latest, task, waited.message);
      attempt -= 1;
      continue;
    }
    if (result.kind !== "stale" && result.kind !== "unknown")
      return recordResult(execution, latest, { ...task, change }, result);
    if (result.kind === "unknown") {
      const marked = await recordChangeStep(execution, latest, task, { state: "unknown", says: result.says });
      if (isRefusal(marked)) return lostOrHalted(marked);
      known = marked.execution?.steps.find((step) => step.index === task.index);
      continue;
    }
    // The name may be taken by the first call, which arrived late after all.
    if (known !== undefined && change.operation === "create") continue;
    const replanned = isEviction(change.call) ? change : await replanChange(execution, latest, change);
    if (isRefusal(replanned)) return handleRefusal(execution, latest, task, replanned.message);
    change = replanned;
    known = undefined;
  }
  return handleRefusal(
    execution,
    latest,
    task,
    `${fullName(change.object)} kept changing at the same time. Nothing was written after ${maxAttempts} attempts.`,
  );
}

type SendResult = Exclude<WriteResult, { kind: "late" | "forbidden" }>;

type Sent = { readonly kind: "sent"; readonly request: Request; readonly result: SendResult } | EarlyOutcome;

/** The intent is durable before the call; a lease that is over by then sends nothing. */
async function send(execution: ExecutionContext, request: Request, task: ChangeStep<PreviewedChange>): Promise<Sent> {
  const { deps } = execution;
  const { holder, change } = task;
  const heartbeat = { kind: "heartbeat", ...holder, leaseMs } as const;
  const renewing = { ...task, followedBy: [heartbeat] };
  const intended = await recordChangeStep(execution, request, renewing, {
    state: "intended",
    says: `${change.call.method} ${change.call.path}`,
  });
  if (isRefusal(intended) && intended.code === "halted") return stopBeforeSend(execution, request, task, intended);
  const isRepeated = isRefusal(intended) && intended.code === "already-so";
  const held = isRepeated ? await transition(deps, request.id, heartbeat) : intended;
  if (isRefusal(held)) return lostOrHalted(held);
  const cluster = execution.clusters.get(change.object.cluster);
  if (cluster === null)
    return { kind: "stopped", outcome: "failed", message: `Cluster ${change.object.cluster} is no longer configured.` };
  const leaseUntil = held.execution?.leaseUntil ?? 0;
  const unstablePaths = clusterConfig(deps, change.object.cluster)?.unstablePaths ?? [];
  const result = await writeChange({
    cluster,
    change,
    requestId: request.id,
    deadlineMs: writeDeadlineMs,
    unstablePaths,
    mayBeGone: request.invocation.args.others !== undefined,
    checkBeforeSend: async () => {
      const refusal = await checkNotStopped(deps, held);
      return refusal ?? (deps.clock.now() + writeDeadlineMs <= leaseUntil ? null : "late");
    },
  });
  if (result.kind === "late") return { kind: "lost", message: "the lease ran out before the call was sent" };
  if (result.kind === "forbidden") return stopBeforeSend(execution, held, task, result.refusal);
  return { kind: "sent", request: held, result };
}

/** The call has become forbidden. If its intent is recorded, this records that it was not sent. */
async function stopBeforeSend(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
  refusal: Refusal,
): Promise<EarlyOutcome> {
  const isKnown = request.execution?.steps.some(({ index }) => index === task.index) === true;
  const unsent = isKnown
    ? await recordChangeStep(execution, request, task, { state: "refused", says: `Not sent: ${refusal.message}` })
    : request;
  if (isRefusal(unsent)) return lostOrHalted(unsent);
  return { kind: "stopped", outcome: "failed", message: formatStopped(unsent, refusal) };
}

async function recordResult(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
  result: Exclude<SendResult, { kind: "stale" | "unknown" | "turned-away" }>,
): Promise<StepOutcome> {
  if (result.kind === "refused")
    return handleRefusal(execution, request, task, `${result.refusal.message} ${result.refusal.hint}`);
  if (result.kind === "gone") {
    const step = await recordChangeStep(execution, request, task, {
      state: "found-done",
      says: `The ${task.change.object.kind.singular} has gone by itself.`,
    });
    return isRefusal(step) ? lostOrHalted(step) : { kind: "stepped", request: step };
  }
  const { resourceVersion, auditId, stamps } = result;
  if (result.kind === "written") {
    const text = isEviction(task.change.call) ? "Evicted." : writtenAsApproved;
    const isLast = task.index === request.plan.changes.length - 1 && !needsFinishing(task.change);
    const ending = { ...task, followedBy: isLast ? eventsAfterLastWrite(task.holder) : [] };
    const step = await recordChangeStep(execution, request, ending, {
      state: "written",
      says: text,
      resourceVersion,
      auditId,
      stamps,
    });
    if (isRefusal(step)) return lostOrHalted(step);
    await finishChange(execution, request, task);
    return { kind: "stepped", request: step };
  }
  const message = formatChangedPaths(task.change, result.paths);
  const step = await recordChangeStep(execution, request, task, {
    state: "changed",
    says: message,
    resourceVersion,
    auditId,
    stamps,
  });
  return isRefusal(step) ? lostOrHalted(step) : { kind: "stopped", outcome: "failed", message };
}

async function handleRefusal(
  execution: ExecutionContext,
  request: Request,
  task: ChangeStep<PreviewedChange>,
  message: string,
): Promise<StepOutcome> {
  const step = await recordChangeStep(execution, request, task, { state: "refused", says: message });
  if (isRefusal(step)) return lostOrHalted(step);
  const others = request.plan.changes.length > 1 ? ` ${formatWrittenCount(step)}` : "";
  return {
    kind: "stopped",
    outcome: "failed",
    message: `Stopped at ${fullName(task.change.object)}: ${message}${others}`,
  };
}

/** Replans after a conflict, and goes on only if the change means exactly what was approved. */
async function replanChange(
  execution: ExecutionContext,
  request: Request,
  approved: PreviewedChange,
): Promise<PreviewedChange | Refusal> {
  const plan = await planAgain(execution, request);
  if (isRefusal(plan)) return plan;
  const name = fullName(approved.object);
  const replanned = objectChanges(plan.changes).find((change) => fullName(change.object) === name);
  const deletesNoMore = plan.timesGrown === request.plan.timesGrown;
  if (replanned !== undefined && deletesNoMore && hasSameMeaning(replanned, approved)) return replanned;
  const message = `${name} changed after the approval, so the approved change no longer fits. Nothing was written to it.`;
  return refuse("plan-drifted", message, execution.deps.messages.formatRequestAgainHint(execution.deps.verbs, request));
}

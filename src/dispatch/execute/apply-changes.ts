// Applies the changes of a claimed request in order. It can resume, and skips what is already done.
// The intent is not stored with the claim, because a crash before any call would then leave a write to look up.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { waitsBefore } from "../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { ApplyOutcome, ExecutionContext, PlanStep, StepOutcome } from "../handling.ts";
import { offerChange } from "../hooks.ts";
import { applyEffectChange } from "./apply-effect.ts";
import { applyObjectChange } from "./apply-object.ts";
import { awaitChangeBefore } from "./await-change.ts";
import type { MaySend } from "./context.ts";
import { heldBy } from "./hold.ts";
import { previewWaiting } from "./preview-waiting.ts";
import { formatStopped, formatWrittenCount } from "./record-result.ts";
import { setSetting } from "./set-setting.ts";
import type { MustLeave } from "./shutdown.ts";
import { isOutage } from "./transient.ts";

interface ApplyInput {
  readonly holder: Holder;
  readonly maySend: MaySend;
  readonly mustLeave: MustLeave;
  readonly isJustClaimed?: true;
  /** The index of the change whose wait for earlier results is over. */
  readonly awaited?: number;
}

export async function applyChanges(
  execution: ExecutionContext,
  request: Request,
  input: ApplyInput,
): Promise<ApplyOutcome> {
  const mustWait = (index: number): boolean => index !== input.awaited && waitsBefore(request.plan, index);
  let current = request;

  for (const index of request.plan.changes.keys()) {
    const known = current.execution?.steps.find((step) => step.index === index);
    if (isDone(known)) continue;
    if (known === undefined && mustWait(index)) return { kind: "waits", request: current, index };

    const done = await takeStep(execution, current, { ...input, index, known });
    if (done.kind !== "stepped") return done;
    current = done.request;
  }

  const end = request.plan.changes.length;
  return mustWait(end) ? { kind: "waits", request: current, index: end } : { kind: "all-written", request: current };
}

async function takeStep(
  execution: ExecutionContext,
  stored: Request,
  input: ApplyInput & Pick<PlanStep, "index" | "known">,
): Promise<StepOutcome | ApplyOutcome> {
  const { index, known, holder, maySend, mustLeave } = input;
  const previewed = await previewWaiting(execution, stored, input);
  if (previewed.kind !== "stepped") return previewed;

  const { request } = previewed;
  const change = request.plan.changes[index];
  if (change === undefined) throw new Error(`${request.id} has no change ${index + 1}`);

  const sent = known?.state === "not-started" ? undefined : known;
  const step: PlanStep = { index, change, holder, known: sent, maySend, mustLeave };
  const stop = await findReasonToStop(execution, request, { ...input, change });
  return stop ?? (await offerChange(execution, request, step)) ?? applyChange(execution, request, step);
}

const isDone = (known: StepRecord | undefined): boolean =>
  known?.state === "written" || known?.state === "found-done" || known?.state === "proposed";

/** Returns null if the change may be applied. Before its first attempt, this waits for the change before it. */
async function findReasonToStop(
  execution: ExecutionContext,
  request: Request,
  { index, change, known, holder, maySend, mustLeave, isJustClaimed }: PlanStep & ApplyInput,
): Promise<ApplyOutcome | null> {
  // A step that failed before an interruption still fails after it.
  if (known?.state === "changed" || known?.state === "refused")
    return { kind: "stopped", outcome: "failed", message: known.says };
  if (mustLeave()) return { kind: "left" };
  if (known !== undefined && known.state !== "not-started") return null;

  const awaited = known ? null : await awaitChangeBefore(execution, request, { index, holder, mustLeave });
  if (awaited?.kind === "stopped") return { ...awaited, message: `${formatWrittenCount(request)} ${awaited.message}` };
  if (awaited !== null) return awaited;

  // The claim has just read halts and freezes, and `send` reads them again right before its call.
  const isChecked = isJustClaimed === true && index === 0 && change.kind === "object";
  // After the Job or the container that runs a command, its effect sends nothing and only waits for the result.
  const isStarted = index > 0 && isPodCommand(change);
  if (isChecked || isStarted) return null;

  const refusal = await maySend(request);
  if (refusal === null) return null;
  if (isOutage(refusal) && change.kind === "object") return heldBy(refusal);
  return { kind: "stopped", outcome: "failed", message: formatStopped(request, refusal) };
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

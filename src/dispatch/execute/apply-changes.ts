// Applies the changes of a claimed request in order, those of a large release in batches. It can resume, and skips what is already done.
// The intent is not stored with the claim, because a crash before any call would then leave a write to look up.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { waitsBefore } from "../../core/records/applied-progress.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request, StepRecord } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { ApplyOutcome, ExecutionContext, PlanStep, StepOutcome } from "../handling.ts";
import { offerChange } from "../hooks.ts";
import { applyEffectChange } from "./apply-effect.ts";
import { applyObjectChange } from "./apply-object.ts";
import { findBatch } from "./batch/find.ts";
import { sendBatch } from "./batch/send.ts";
import { markInterrupted, settleBeforeStop } from "./batch/under-way.ts";
import { findReasonToStop } from "./before-step.ts";
import type { MaySend } from "./context.ts";
import { previewWaiting } from "./preview-waiting.ts";
import { setSetting } from "./set-setting.ts";
import type { MustLeave } from "./shutdown.ts";
import { findStep, lostOrHalted } from "./step.ts";

interface ApplyInput {
  readonly holder: Holder;
  readonly maySend: MaySend;
  readonly mustLeave: MustLeave;
  readonly isJustClaimed?: true;
  /** The index of the change whose wait for earlier results is over. */
  readonly awaited?: number;
}

interface Run extends ApplyInput {
  /** The calls that were under way together, in the last batch or before a crash, were sent before this time. */
  sentBefore: number;
}

interface BatchSent {
  readonly kind: "batch-sent";
  readonly request: Request;
}

export async function applyChanges(
  execution: ExecutionContext,
  request: Request,
  input: ApplyInput,
): Promise<ApplyOutcome> {
  const { holder } = input;
  const marked = await markInterrupted(execution, request, holder);
  if (isRefusal(marked)) return lostOrHalted(marked);

  const run: Run = { ...input, sentBefore: execution.deps.clock.now() };
  const outcome = findEarlierFailure(marked) ?? (await applyRest(execution, marked, run));
  if (outcome.kind !== "stopped") return outcome;
  return settleBeforeStop(execution, marked, { holder, stopped: outcome, sentBefore: run.sentBefore });
}

/** A step that failed before an interruption still fails after it, and nothing before it is sent any more. */
function findEarlierFailure({ execution }: Request): ApplyOutcome | null {
  const failed = execution?.steps.find(({ state }) => state === "changed" || state === "refused");
  return failed === undefined ? null : { kind: "stopped", outcome: "failed", message: failed.says };
}

async function applyRest(execution: ExecutionContext, request: Request, run: Run): Promise<ApplyOutcome> {
  const mustWait = (index: number): boolean => index !== run.awaited && waitsBefore(request.plan, index);
  const end = request.plan.changes.length;
  let current = request;

  for (let index = 0; index < end;) {
    const known = findStep(current, index);
    if (known === undefined && mustWait(index)) return { kind: "waits", request: current, index };

    const done = isDone(known) ? null : await takeStep(execution, current, { run, index, known });
    if (done !== null && done.kind !== "stepped" && done.kind !== "batch-sent") return done;
    current = done?.request ?? current;

    // A batch may leave any of its changes to be tried again, also its first.
    if (done?.kind !== "batch-sent") index += 1;
  }
  return mustWait(end) ? { kind: "waits", request: current, index: end } : { kind: "all-written", request: current };
}

async function takeStep(
  execution: ExecutionContext,
  stored: Request,
  { run, index, known }: { readonly run: Run } & Pick<PlanStep, "index" | "known">,
): Promise<StepOutcome | ApplyOutcome | BatchSent> {
  const { holder, maySend, mustLeave, sentBefore } = run;
  const previewed = await previewWaiting(execution, stored, { index, holder, mustLeave });
  if (previewed.kind !== "stepped") return previewed;

  const { request } = previewed;
  const change = request.plan.changes[index];
  if (change === undefined) throw new Error(`${request.id} has no change ${index + 1}`);

  const stop = await findReasonToStop(execution, request, { ...run, index, known, change });
  if (stop !== null) return stop;

  const step = { index, holder, maySend, mustLeave };
  const [first, ...others] = findBatch(request, index).map((one, at) => ({ ...step, change: one, index: index + at }));
  if (first !== undefined && others.length > 0)
    return applyBatch(execution, request, { run, batch: [first, ...others] });

  const alone: PlanStep = { ...step, change, sentBefore, known: known?.state === "not-started" ? undefined : known };
  return (await offerChange(execution, request, alone)) ?? applyChange(execution, request, alone);
}

async function applyBatch(
  execution: ExecutionContext,
  request: Request,
  {
    run,
    batch,
  }: { readonly run: Run; readonly batch: readonly [PlanStep<PreviewedChange>, ...PlanStep<PreviewedChange>[]] },
): Promise<StepOutcome | BatchSent> {
  for (const step of batch) {
    const stop = await offerChange(execution, request, step);
    if (stop !== null) return stop;
  }

  const sent = await sendBatch(withChangeRole(execution, batch[0].change), request, batch);
  run.sentBefore = execution.deps.clock.now();
  return sent.kind === "stepped" ? { kind: "batch-sent", request: sent.request } : sent;
}

const isDone = (known: StepRecord | undefined): boolean =>
  known?.state === "written" || known?.state === "found-done" || known?.state === "proposed";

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

// The job that advances a runbook run as far as it can. All its state is stored, so it can safely crash at any await.

import type { Job, Tx } from "../../core/ports/store.ts";
import type { Run } from "../../core/records/run.ts";
import { activeRunStates, isActive } from "../../core/records/run.ts";
import { fillPlaceholders } from "../../core/runbooks/fill.ts";
import { formatDuration, hourMs } from "../../core/time/duration.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { endStep } from "./end-step.ts";
import { findApproval } from "./find-approval.ts";
import { checkStepGate, runConfirmStep, runMetricStep, runReadStep, runWaitStep } from "./passive-steps.ts";
import { runApprovalStep, runChangeStep, runUndoStep } from "./request-step.ts";
import { moveToStep } from "./state-machine.ts";
import type { StepContext, StepMove } from "./step-context.ts";
import { isStepStopped, runValues, stepFailed } from "./step-context.ts";
import { jobRunId, sharesTarget, storeRun } from "./store-run.ts";
import { watchRequest, watchStepRequest } from "./watch-step.ts";

/** The run's job runs at least this often, even if nothing else wakes the run. */
const pollIntervalMs = 30_000;
/** How long a run waits for another one on its target. */
const maxQueuedMs = 6 * hourMs;

export async function advanceRun(
  commandDeps: CommandDeps,
  job: Job,
  signal: AbortSignal,
): Promise<undefined | { readonly againAt: number }> {
  const { deps } = commandDeps;
  while (!signal.aborted) {
    const found = await deps.store.runs.get(jobRunId(job));
    if (found === null || !isActive(found)) return undefined;
    const until = deps.checkChangesAllowed() === null ? await advanceOnce(commandDeps, found) : Infinity;
    deps.nudge();
    const now = deps.clock.now();
    if (until > now) return { againAt: Math.min(until, now + pollIntervalMs) };
  }
  return { againAt: deps.clock.now() };
}

/** Returns when to continue. 0 means at once. */
async function advanceOnce(commandDeps: CommandDeps, run: Run): Promise<number> {
  const { deps } = commandDeps;
  const approval = await findApproval(deps.store, run.request);
  const now = deps.clock.now();
  if (run.state === "queued") return deps.store.transact((tx) => leaveQueue(deps, tx, { ...approval, run, now }));
  const context = currentStepContext({ handling: commandDeps, ...approval }, run);
  return applyMove(context, await runCurrentStep(context));
}

function currentStepContext(
  { handling, approved, procedure }: Pick<StepContext, "handling" | "approved" | "procedure">,
  run: Run,
): StepContext {
  const step = procedure.steps[run.turn.position];
  if (step === undefined) throw new Error(`run ${run.id} has no step ${run.turn.position}`);
  return { handling, approved, procedure, run, step, now: handling.deps.clock.now() };
}

async function applyMove(context: StepContext, stepMove: StepMove): Promise<number> {
  const { handling, run } = context;
  const { deps } = handling;
  if (stepMove.kind === "again") return 0;
  if (stepMove.kind === "end") return applyMove(context, await endStep(context, stepMove));
  if (stepMove.kind === "requested") {
    // The run is not read again: it is woken when the request ends or somebody stops it.
    const waiting = currentStepContext(context, stepMove.run);
    return applyMove(waiting, await watchRequest(waiting, stepMove.request));
  }
  const turn = { ...run.turn, needsTakeover: undefined, ...stepMove.turn };
  const next = { ...run, turn, ...(stepMove.takeover === undefined ? {} : { takeover: stepMove.takeover }) };
  const isSame = JSON.stringify(turn) === JSON.stringify(run.turn);
  return isSame || (await deps.store.transact((tx) => storeRun(deps, tx, next))) ? stepMove.until : 0;
}

async function runCurrentStep(context: StepContext): Promise<StepMove> {
  const { handling, run, step } = context;
  const { work } = step;
  if (run.turn.request !== undefined) return watchStepRequest(context, run.turn.request);
  if (isStepStopped(context)) return stepFailed("The run was stopped.");
  const gateMove = step.gate === undefined ? null : await checkStepGate(context, step.gate);
  if (gateMove !== null) return gateMove;
  switch (work.kind) {
    case "command": {
      const isRead = handling.deps.verbs.get(work.command.verb)?.kind === "read";
      return (isRead ? runReadStep : runChangeStep)(context, fillPlaceholders(work.command, runValues(context)));
    }
    case "undo-of":
      return runUndoStep(context, work.position);
    case "wait":
      return runWaitStep(context, run.turn.since + work.forMs);
    case "until-back":
      return runWaitStep(context, run.backAt ?? 0);
    case "metric":
      return runMetricStep(context, work);
    case "confirm":
      return runConfirmStep(context, fillPlaceholders(work.question, runValues(context)));
    case "approval":
      return runApprovalStep(context, work);
  }
}

/** Runs on the same target proceed in the order in which they were started. */
async function leaveQueue(
  deps: Deps,
  tx: Tx,
  { run, procedure, now }: Pick<StepContext, "run" | "procedure" | "now">,
): Promise<number> {
  const active = await tx.runs.list({ states: activeRunStates, limit: 10_000 });
  const ownIndex = active.findIndex(({ id }) => id === run.id);
  const blockingRun = active.find(
    (other, index) => index !== ownIndex && (index > ownIndex || other.state === "running") && sharesTarget(other, run),
  );
  const deadline = { at: run.startedAt + maxQueuedMs, next: "Then the run fails." };
  if (run.trouble !== null || now >= deadline.at) {
    const message = `${run.trouble?.says ?? `It could not start within ${formatDuration(maxQueuedMs)}.`} Nothing was changed.`;
    await storeRun(deps, tx, { ...run, state: run.trouble?.end ?? "failed", endedAt: now, says: message });
    return 0;
  }
  if (blockingRun === undefined) {
    await storeRun(deps, tx, moveToStep(procedure, run, 0, now));
    return 0;
  }
  const message = `It waits for run ${blockingRun.id}, which works on the same target.`;
  if (message !== run.turn.says) await storeRun(deps, tx, { ...run, turn: { ...run.turn, says: message, deadline } });
  return deadline.at;
}

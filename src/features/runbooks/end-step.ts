// Stores the result of a runbook step. Where a change comes next, its request is stored in the same transaction.

import { stepTitle } from "../../changes/runbook.ts";
import type { Tx } from "../../core/ports/store.ts";
import { isActive } from "../../core/records/run.ts";
import { fillPlaceholders } from "../../core/runbooks/fill.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { storeFindings } from "../checks/remember.ts";
import { runChangeStep } from "./request-step.ts";
import { applyStepResult } from "./state-machine.ts";
import { runValues, type StepContext, type StepMove } from "./step-context.ts";
import { auditRunEvent, postInThread, storeRun } from "./store-run.ts";

type NextMove = Extract<StepMove, { kind: "requested" | "again" }>;

export async function endStep(context: StepContext, ended: Extract<StepMove, { kind: "end" }>): Promise<NextMove> {
  const { handling, procedure, run } = context;
  const { deps } = handling;
  const { position, name, role } = run.turn;
  const result = { ...ended.result, position, name, role, says: redact(ended.result.says) };
  const details = { step: stepTitle(result), says: result.says, ...(result.request && { change: result.request }) };
  const storeResult = async (tx: Tx): Promise<void> => {
    const outcome = result.outcome === "done" ? "ok" : "failed";
    await auditRunEvent(deps, tx, run, { code: "run.step", outcome, details });
    await tx.runs.addResult(run, result);
  };
  const now = deps.clock.now();
  const next = applyStepResult(procedure, run, result, now);
  let requested: NextMove | null = null;
  try {
    // A failure or an answer is reported at once, however long the next step takes to plan.
    if (result.outcome === "done" && ended.answer === undefined)
      requested = await requestNext({ ...context, run: next, now, storeResult });
  } finally {
    // Store it even if planning threw, because the next step's timeout starts with this result.
    if (requested === null)
      await deps.store.transact(async (tx) => {
        if ((await tx.runs.get(run.id))?.revision !== run.revision) return;
        await storeResult(tx);
        await storeRun(deps, tx, next);
        if (ended.answer !== undefined)
          await postInThread(tx, run, `answer:${position}`, await storeFindings(tx, ended.answer));
      });
  }
  return requested ?? { kind: "again" };
}

/** Returns null if nothing was requested. The step then gets its turn after the result is stored. */
async function requestNext(before: StepContext): Promise<NextMove | null> {
  const { handling, procedure, run } = before;
  const step = isActive(run) ? procedure.steps[run.turn.position] : undefined;
  if (step?.role !== "step" || step.gate !== undefined || step.work.kind !== "command") return null;
  if (handling.deps.verbs.get(step.work.command.verb)?.kind === "read") return null;
  const context = { ...before, step };
  const stepMove = await runChangeStep(context, fillPlaceholders(step.work.command, runValues(context)));
  return stepMove.kind === "requested" ? stepMove : null;
}

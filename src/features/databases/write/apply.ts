// Applies an approved write at most once: records its intent, runs it under the request's lease, and records its end.

import { effectView } from "../../../changes/effect.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import { findSql, type SqlInput } from "../../../core/records/sql.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { leaseMs, recordChangeStep } from "../../../dispatch/api/execution.ts";
import type { ExecutionContext, PlanStep, StepOutcome } from "../../../dispatch/handling.ts";
import { findApprovedDatabase } from "../approved-database.ts";
import { runInBatches } from "../batch/run.ts";
import { saveForRequester } from "./output.ts";
import { findInterrupted, runTransaction, type Write, type WriteResult } from "./run.ts";
import { leaseLostText, startWatch } from "./watch.ts";

export const stepStates = {
  committed: "written",
  "partly-committed": "changed",
  "not-committed": "refused",
  unknown: "unknown",
} as const;

export async function applyWrite(
  execution: ExecutionContext,
  request: Request,
  step: PlanStep<EffectChange>,
): Promise<StepOutcome> {
  if (step.known !== undefined) return watchAndRecord(execution, request, { step, work: findInterrupted });
  const database = findApprovedDatabase(execution.deps, step.change);
  if (isRefusal(database)) return notStarted(database);
  const renewing = { ...step, followedBy: [{ kind: "heartbeat", ...step.holder, leaseMs } as const] };
  const says = effectView(step.change).sends;
  const held = await recordChangeStep(execution, request, renewing, { state: "intended", says });
  if (isRefusal(held)) return held.code === "halted" ? notStarted(held) : afterRefusal(held);
  return watchAndRecord(execution, held, { step, work: (write) => runTransaction(write, database) });
}

interface Task {
  readonly step: PlanStep<EffectChange>;
  readonly work: (write: Write) => Promise<WriteResult | null>;
}

async function watchAndRecord(execution: ExecutionContext, request: Request, task: Task): Promise<StepOutcome> {
  const { deps } = execution;
  const { step } = task;
  const work = findSql([step.change])?.batches === undefined ? task.work : runInBatches;
  const watch = startWatch(deps, request, step);
  const result = await work({ deps, request, sql: step.change.input as SqlInput, step, watch })
    .then((found) => found && saveForRequester(deps, request, found))
    .finally(() => watch.end());
  if (result === null) return step.mustLeave() ? { kind: "left" } : { kind: "lost", message: leaseLostText };
  const { kind, message, hasWarning, offer } = result;
  const end = { state: stepStates[kind], says: message, hasWarning, ...(offer && { offer }) };
  const recorded = await recordChangeStep(execution, request, step, end);
  if (isRefusal(recorded) && recorded.code !== "already-so") return afterRefusal(recorded);
  if (kind === "committed" && !isRefusal(recorded)) return { kind: "stepped", request: recorded };
  return {
    kind: "stopped",
    outcome: kind === "not-committed" || kind === "partly-committed" ? "failed" : "unknown",
    message,
  };
}

export const notStarted = ({ message }: Refusal): StepOutcome => ({
  kind: "stopped",
  outcome: "failed",
  message: `Nothing was run. ${message}`,
});

/** A cancel has recorded its own end, and is no takeover. */
export function afterRefusal({ code, message }: Refusal): StepOutcome {
  return code === "request-over" ? { kind: "stopped", outcome: "failed", message } : { kind: "lost", message };
}

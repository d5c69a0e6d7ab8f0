// The recovery of an interrupted execution, as a list of stages: wait for its lease, take over, write the rest, verify.
// On SQLite a restart takes over at once, because the file lock proves that the old process is gone.

import type { RequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import { executorFor } from "../decide/last-known.ts";
import { refreshIdentities } from "../decide/refresh-identities.ts";
import type { ExecutionContext, ExecutionDeps } from "../handling.ts";
import { applyChanges } from "./apply-changes.ts";
import type { JobOutcome, MaySend } from "./context.ts";
import { stopEarlierWatches } from "./execute.ts";
import { finishExecution } from "./finish-execution.ts";
import { checkNotStopped } from "./may-write.ts";
import { findDueRequest } from "./recovery/due.ts";
import { takeOver } from "./recovery/take-over.ts";
import type { MustLeave } from "./shutdown.ts";
import { checkMayResume } from "./still-allowed.ts";
import { startVerification } from "./verify.ts";

/** It checks what was already done, and repeats nothing blindly. A request whose lease lives continues by itself. */
export async function recover(usual: ExecutionDeps, id: RequestId, mustLeave: MustLeave): Promise<JobOutcome> {
  const due = await findDueRequest(usual.deps, id);
  if (due.kind !== "due") return due;

  const executor = executorFor(usual, due.request);
  const taken = await takeOver(executor, due.request);
  if (taken.kind !== "claimed") return taken;

  const { execution, request, holder } = taken;
  if (request.state === "verifying") {
    startVerification(execution, request, holder);
    return { kind: "done" };
  }

  refreshIdentities(executor.deps, request);
  if (request.undoes !== undefined) await stopEarlierWatches(executor, request);
  const maySend = createMaySend(execution, due.request);
  const carried = await applyChanges(execution, request, { holder, mustLeave, maySend });

  await finishExecution(execution, request, { holder, carried });
  return { kind: "done" };
}

/** After a hold, one full check lets it go on as if nothing had happened. A drain may then outlast its approval. */
function createMaySend(execution: ExecutionContext, due: Request): MaySend {
  const hold = due.execution?.hold;
  if (hold === undefined || hold.until !== due.execution?.leaseUntil) return (now) => checkMayGoOn(execution, now);

  let hasResumed = false;
  return async (now) => {
    if (hasResumed) return checkNotStopped(execution.deps, now);
    // A call that was found done has cleared the hold, which a refusal must still name.
    const refusal = await checkMayGoOn(execution, { ...now, execution: now.execution && { ...now.execution, hold } });
    hasResumed = refusal === null;
    return refusal;
  };
}

async function checkMayGoOn(execution: ExecutionContext, request: Request): Promise<Refusal | null> {
  const refusal = await checkMayResume(execution, request);
  if (refusal !== null || request.undoes === undefined) return refusal;
  return execution.undoChecks.checkFits(execution, request.undoes);
}

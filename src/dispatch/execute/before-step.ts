// Checks whether the next change of a running request may be applied now.

import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import type { ApplyOutcome, ExecutionContext, PlanStep } from "../handling.ts";
import { awaitChangeBefore } from "./await-change.ts";
import { heldBy } from "./hold.ts";
import { formatStopped, formatWrittenCount } from "./record-result.ts";
import { isOutage } from "./transient.ts";

/** Returns null if the change may be applied. Before its first attempt, this waits for the change before it. */
export async function findReasonToStop(
  execution: ExecutionContext,
  request: Request,
  { index, change, known, holder, maySend, mustLeave, isJustClaimed }: PlanStep & { readonly isJustClaimed?: true },
): Promise<ApplyOutcome | null> {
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
